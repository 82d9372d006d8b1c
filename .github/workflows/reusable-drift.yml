# Fails if objects in the cluster differ from what was last deployed.
name: Drift of stacks

on:
  workflow_call:
    inputs:
      stacks:
        description: Names of stacks, separated by spaces.
        type: string
        required: true
      environment:
        description: The environment on GitHub whose secrets it gets. It must not wait for a reviewer.
        type: string
        required: true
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
  drift:
    name: ${{ inputs.environment }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    defaults:
      run:
        shell: bash
        working-directory: ${{ inputs.directory }}
    environment: ${{ inputs.environment }}
    permissions:
      contents: read
      id-token: write
    steps:
      # With the history, which has the commit that each stack runs.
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
          stacks: ${{ inputs.stacks }}
          purpose: drift
          directory: ${{ inputs.directory }}
          variables: ${{ toJSON(vars) }}
          kubeconfig: ${{ secrets.KUBECONFIG }}
          registry-token: ${{ secrets.REGISTRY_TOKEN }}
          ssh-key: ${{ secrets.SSH_KEY }}
          stack-secrets: ${{ secrets.STACK_SECRETS }}
          passphrase: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
          backend-credentials: ${{ secrets.BACKEND_CREDENTIALS }}
      - name: Compare
        run: npx --no quorum drift "$STACKS"
        env:
          STACKS: ${{ inputs.stacks }}
