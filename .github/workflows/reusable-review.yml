# For pull requests: the rendered diff and the policy of each stack, and its preview against the cluster. Deploys nothing.
name: Review

on:
  workflow_call:
    inputs:
      stacks:
        description: Names of stacks, separated by spaces.
        type: string
        required: true
      without-review:
        description: Stacks whose preview needs no reviewer, as its credentials reach nothing else.
        type: string
        default: ""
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
      PULUMI_CONFIG_PASSPHRASE:
      BACKEND_CREDENTIALS:

permissions: {}

env:
  INSTALL: ${{ inputs.install }}

jobs:
  # Without any credential, so for forks too.
  diff:
    name: Diff and policy
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    defaults:
      run:
        shell: bash
        working-directory: ${{ inputs.directory }}
    permissions:
      contents: read
    steps:
      # The merge of the pull request into its base: its first parent is the base as it is now.
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 2
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26.15.1
          package-manager-cache: false
      - name: Install the packages
        run: bash -c "$INSTALL"
      - name: Review
        run: npx --no quorum review "$STACKS" --base 'HEAD^1' --out "$RUNNER_TEMP/review" ${ALLOWED:+--allow-empty-volumes} >> "$GITHUB_STEP_SUMMARY"
        env:
          STACKS: ${{ inputs.stacks }}
          ALLOWED: ${{ contains(github.event.pull_request.labels.*.name, 'allow-empty-volumes') && 'true' || '' }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: ${{ !cancelled() }}
        with:
          name: review
          path: ${{ runner.temp }}/review
          include-hidden-files: true
          retention-days: 3

  comment:
    name: Comment
    needs: diff
    if: >-
      !cancelled() && github.event.pull_request.head.repo.full_name == github.repository && github.actor != 'dependabot[bot]'
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    defaults:
      run:
        shell: bash
        working-directory: ${{ inputs.directory }}
    permissions:
      actions: read
      contents: read
      pull-requests: write
    outputs:
      stacks: ${{ steps.reviewed.outputs.stacks }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26.15.1
          package-manager-cache: false
      - name: Install the packages
        run: bash -c "$INSTALL"
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: review
          path: ${{ runner.temp }}/review
      - name: Post the comments
        run: npx --no quorum github comment "$RUNNER_TEMP/review/comments"
        env:
          GITHUB_TOKEN: ${{ github.token }}
      - name: Find the environments with reviewers
        id: reviewed
        run: npx --no quorum github reviewed "$STACKS" >> "$GITHUB_OUTPUT"
        env:
          GITHUB_TOKEN: ${{ github.token }}
          STACKS: ${{ inputs.stacks }}
          WITHOUT_REVIEW: ${{ inputs.without-review }}

  # Runs the branch's code with credentials, so the required reviewers of its environment read the branch first.
  preview:
    name: Preview of ${{ matrix.stack }}
    needs: comment
    if: github.event.pull_request.head.repo.full_name == github.repository && needs.comment.outputs.stacks != '[]'
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    defaults:
      run:
        shell: bash
        working-directory: ${{ inputs.directory }}
    strategy:
      fail-fast: false
      matrix:
        stack: ${{ fromJSON(needs.comment.outputs.stacks) }}
    environment: ${{ matrix.stack }}-preview
    permissions:
      contents: read
      id-token: write
      pull-requests: write
    env:
      STACK: ${{ matrix.stack }}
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
          stacks: ${{ matrix.stack }}
          purpose: preview
          directory: ${{ inputs.directory }}
          variables: ${{ toJSON(vars) }}
          kubeconfig: ${{ secrets.KUBECONFIG }}
          registry-token: ${{ secrets.REGISTRY_TOKEN }}
          ssh-key: ${{ secrets.SSH_KEY }}
          stack-secrets: ${{ secrets.STACK_SECRETS }}
          passphrase: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
          backend-credentials: ${{ secrets.BACKEND_CREDENTIALS }}
      - name: Preview, with the images that run
        id: preview
        run: npx --no quorum preview --stack "$STACK" --images-from "$STACK" ${ALLOWED:+--allow-empty-volumes} 2>&1 | tee "$RUNNER_TEMP/Preview of $STACK.txt"
        env:
          ALLOWED: ${{ contains(github.event.pull_request.labels.*.name, 'allow-empty-volumes') && 'true' || '' }}
      # A refusal fails the job, and the reviewer reads it in the comment.
      - name: Post the comment
        if: ${{ !cancelled() && steps.preview.outcome != 'skipped' }}
        run: npx --no quorum github comment "$RUNNER_TEMP/Preview of $STACK.txt"
        env:
          GITHUB_TOKEN: ${{ github.token }}
