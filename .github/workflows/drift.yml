# Detects drift: fails if objects in the cluster were changed by hand.
name: Drift

on:
  schedule:
    - cron: "23 4 * * *"
  workflow_dispatch:

permissions: {}

concurrency:
  group: drift
  cancel-in-progress: false

jobs:
  drift:
    name: Drift of ${{ matrix.stack }}
    if: vars.PULUMI_ORGANIZATION != ''
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        stack: [dev, prod]
    # Not that of previews, which wait for a reviewer: this is the main branch's own code.
    environment: ${{ matrix.stack }}-drift
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24.21.0
          package-manager-cache: false
      # A token of an hour, for this run alone: no lasting one is kept anywhere.
      - uses: pulumi/auth-actions@141415910c3beb54e03b48e9057c204c97b956f2 # v2.1.0
        with:
          organization: ${{ vars.PULUMI_ORGANIZATION }}
          requested-token-type: urn:pulumi:token-type:access_token:organization
      - name: Install the Pulumi CLI
        uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
        with:
          pulumi-version: 3.270.0
      - name: Take the commit that it was brought up from
        run: .github/scripts/checkout-delivered.sh "$STACK"
        env:
          STACK: ${{ vars.PULUMI_ORGANIZATION }}/${{ matrix.stack }}
      - name: Install the dependencies
        run: npm ci --no-audit --no-fund
      # Prod names the image that it was given by its last delivery, not the one in the file. Dev builds its own, as its `up` did.
      - name: Take the images that run
        if: matrix.stack == 'prod'
        run: .github/scripts/use-running-digests.sh "$STACK"
        env:
          STACK: ${{ vars.PULUMI_ORGANIZATION }}/${{ matrix.stack }}
      - name: Preview
        uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
        with:
          command: preview
          stack-name: ${{ vars.PULUMI_ORGANIZATION }}/${{ matrix.stack }}
          pulumi-version: 3.270.0
          refresh: true
          expect-no-changes: true
          diff: true
          comment-on-summary: true
