# One wave of a delivery: deploys its stacks in order, and stops at the first that fails.
name: Deploy

on:
  workflow_call:
    inputs:
      stacks:
        description: Names of stacks, separated by spaces.
        type: string
        required: true
      environment:
        description: The environment on GitHub, whose required reviewers approve the wave and whose secrets it gets.
        type: string
        required: true
      images-from:
        description: The environment of an earlier wave of this run, whose images are deployed. Without one, the first stack builds them.
        type: string
        default: ""
      approval:
        description: Whether a person must agree. If the environment has no required reviewers, only a run that was started by hand deploys.
        type: boolean
        default: false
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
      PULUMI_CONFIG_PASSPHRASE:
      BACKEND_CREDENTIALS:
      SIGNING_KEY:

# The job has the permissions that its caller grants: `contents: read`, `id-token: write`, for the label `pull-requests: read`, and for
# `approval` `actions: read`. If this file asked for the last two, GitHub would reject every caller that does not grant them.

env:
  INSTALL: ${{ inputs.install }}

jobs:
  deploy:
    name: ${{ inputs.environment }}
    runs-on: ${{ inputs.runner }}
    timeout-minutes: 180
    defaults:
      run:
        shell: bash
        working-directory: ${{ inputs.directory }}
    environment: ${{ inputs.environment }}
    # No up is cancelled: neither one that runs, which would leave a stack half changed, nor one that waits.
    concurrency:
      group: up-${{ inputs.environment }}
      cancel-in-progress: false
      queue: max
    steps:
      # With the history, from which the labels of images come.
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
      - name: Check the approval
        id: approval
        if: inputs.approval
        run: npx --no quorum github approved "$ENVIRONMENT" >> "$GITHUB_OUTPUT"
        env:
          ENVIRONMENT: ${{ inputs.environment }}
          GITHUB_TOKEN: ${{ github.token }}
      - name: Log in
        if: steps.approval.outputs.approved != 'false'
        uses: ./.github/actions/login
        with:
          stacks: ${{ inputs.stacks }}
          purpose: deploy
          directory: ${{ inputs.directory }}
          variables: ${{ toJSON(vars) }}
          kubeconfig: ${{ secrets.KUBECONFIG }}
          registry-token: ${{ secrets.REGISTRY_TOKEN }}
          ssh-key: ${{ secrets.SSH_KEY }}
          stack-secrets: ${{ secrets.STACK_SECRETS }}
          passphrase: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
          backend-credentials: ${{ secrets.BACKEND_CREDENTIALS }}
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        if: inputs.images-from != '' && steps.approval.outputs.approved != 'false'
        with:
          name: images-${{ inputs.images-from }}
          path: ${{ runner.temp }}/earlier
      - name: Read the label of the merged pull request
        id: label
        run: |
          url=$GITHUB_API_URL/repos/$GITHUB_REPOSITORY/commits/$GITHUB_SHA/pulls
          if ! pulls=$(curl --silent --show-error --fail --retry 3 --max-time 60 --header "Authorization: Bearer $GITHUB_TOKEN" "$url"); then
            echo "::notice::the label allow-empty-volumes cannot be read; the caller of this workflow must grant pull-requests: read"
          else
            has() { jq --exit-status --arg name "$1" 'any(.[] | select(.merge_commit_sha == env.GITHUB_SHA) | .labels[]; .name == $name)' <<< "$pulls" > /dev/null; }
            if has allow-empty-volumes; then echo "allowed=true" >> "$GITHUB_OUTPUT"; fi
            if has skip-backup; then echo "skipped=true" >> "$GITHUB_OUTPUT"; fi
          fi
        env:
          GITHUB_TOKEN: ${{ github.token }}
      - name: Deliver
        if: steps.approval.outputs.approved != 'false'
        run: npx --no quorum deliver "$STACKS" --out "$RUNNER_TEMP/images.json" ${FROM:+--images-from "$RUNNER_TEMP/earlier/images.json"} ${ALLOWED:+--allow-empty-volumes} ${SKIPS_BACKUP:+--skip-backup}
        env:
          STACKS: ${{ inputs.stacks }}
          FROM: ${{ inputs.images-from }}
          ALLOWED: ${{ steps.label.outputs.allowed }}
          SKIPS_BACKUP: ${{ steps.label.outputs.skipped }}
          QUORUM_SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: steps.approval.outputs.approved != 'false'
        with:
          name: images-${{ inputs.environment }}
          path: ${{ runner.temp }}/images.json
          overwrite: true
