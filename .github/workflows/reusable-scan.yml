# Fails if an image that a stack runs has a severe vulnerability with a fix, or cannot be scanned.
name: Scan of stacks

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
      fail-on:
        description: The lowest severity of a fixable finding that fails the job.
        type: string
        default: high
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
  scan:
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
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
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
          purpose: scan
          directory: ${{ inputs.directory }}
          variables: ${{ toJSON(vars) }}
          kubeconfig: ${{ secrets.KUBECONFIG }}
          registry-token: ${{ secrets.REGISTRY_TOKEN }}
          ssh-key: ${{ secrets.SSH_KEY }}
          stack-secrets: ${{ secrets.STACK_SECRETS }}
          passphrase: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
          backend-credentials: ${{ secrets.BACKEND_CREDENTIALS }}
      # quorum downloads Grype with the runner's conda. A stack that fails does not keep the others from being scanned.
      - name: Scan
        run: |
          status=0
          for stack in $STACKS; do
            npx --no quorum supply-chain scan --stack "$stack" --fail-on "$FAIL_ON" || status=$?
          done
          exit "$status"
        env:
          STACKS: ${{ inputs.stacks }}
          FAIL_ON: ${{ inputs.fail-on }}
