# A stack for each pull request, until it closes; on a schedule, deletes those that were forgotten. Forks get none.
name: Ephemeral stacks

on:
  workflow_call:
    inputs:
      template:
        description: The stack whose file has quorum:ephemeral.
        type: string
        default: preview
      suffix:
        description: Ends the name of each stack, so that repositories with the same cluster get different namespaces.
        type: string
        default: ""
      older-than:
        description: On a schedule, stacks are deleted whose last change is that long ago.
        type: string
        default: 14d
      runner:
        description: The runner, which must have the architecture of the images that it builds.
        type: string
        default: ubuntu-24.04
      directory:
        description: The directory of Pulumi.yaml.
        type: string
        default: .
      install:
        description: The command that installs the packages there.
        type: string
        default: npm ci --no-audit --no-fund
    secrets:
      KUBECONFIG:
      REGISTRY_TOKEN:
      SSH_KEY:
      STACK_SECRETS:

permissions: {}

env:
  INSTALL: ${{ inputs.install }}

jobs:
  stack:
    name: Stack
    if: >-
      github.event_name != 'pull_request' ||
      (github.event.pull_request.head.repo.full_name == github.repository && github.actor != 'dependabot[bot]')
    runs-on: ${{ inputs.runner }}
    timeout-minutes: 60
    defaults:
      run:
        shell: bash
        working-directory: ${{ inputs.directory }}
    environment: ephemeral
    permissions:
      contents: read
      id-token: write
      pull-requests: write
    # A down follows the last up, and cancels none.
    concurrency:
      group: ephemeral-${{ github.event.pull_request.number }}
      cancel-in-progress: false
    env:
      TEMPLATE: ${{ inputs.template }}
      STACK: pr-${{ github.event.pull_request.number }}${{ inputs.suffix }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26.15.1
          package-manager-cache: false
      - name: Install the packages
        run: bash -c "$INSTALL"
      - name: Log in
        uses: ./.github/actions/login
        with:
          stacks: ${{ inputs.template }}
          purpose: ephemeral
          directory: ${{ inputs.directory }}
          variables: ${{ toJSON(vars) }}
          kubeconfig: ${{ secrets.KUBECONFIG }}
          registry-token: ${{ secrets.REGISTRY_TOKEN }}
          ssh-key: ${{ secrets.SSH_KEY }}
          stack-secrets: ${{ secrets.STACK_SECRETS }}
      # The direct engine keeps its state in the cluster, so nothing remains in a backend.
      - name: Deploy
        if: github.event_name == 'pull_request' && github.event.action != 'closed'
        run: |
          stack=(--stack "$STACK" --config-file "Pulumi.$TEMPLATE.yaml" --engine direct)
          npx --no quorum up "${stack[@]}"
          npx --no quorum output "${stack[@]}" --markdown > "$RUNNER_TEMP/comment.md"
      - name: Delete
        if: github.event.action == 'closed'
        run: |
          npx --no quorum down --stack "$STACK" --config-file "Pulumi.$TEMPLATE.yaml" --engine direct
          printf '<!-- quorum stack: %s -->\n### Stack %s is deleted\n' "$STACK" "$STACK" > "$RUNNER_TEMP/comment.md"
      - name: Post the comment
        if: github.event_name == 'pull_request'
        run: npx --no quorum github comment "$RUNNER_TEMP/comment.md"
        env:
          GITHUB_TOKEN: ${{ github.token }}
      - name: Delete old stacks
        if: github.event_name != 'pull_request'
        run: npx --no quorum ephemeral prune --stack "$TEMPLATE" --older-than "$AGE" --engine direct
        env:
          AGE: ${{ inputs.older-than }}
