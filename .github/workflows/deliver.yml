# Deploys each merge to dev, and the same images to prod after an approval.
name: Deliver

on:
  push:
    branches: [main]

permissions: {}

# Each merge by itself: one that waits for its approval must not hold the next one back from dev.
concurrency:
  group: deliver-${{ github.sha }}
  cancel-in-progress: false

jobs:
  check:
    name: Check
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26.15.1
          package-manager-cache: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: 1.27.x
          cache: false
      # The checkers are built from their Go modules once for each content of their go.mod files.
      - uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: ~/.cache/quorum
          key: parts-${{ runner.os }}-${{ hashFiles('src/local/toolchain/*/**') }}
      - name: All steps
        run: npm run check

  dev:
    needs: check
    if: vars.PULUMI_ORGANIZATION != '' || vars.PULUMI_BACKEND_URL != ''
    uses: ./.github/workflows/reusable-deploy.yml
    permissions: { contents: read, id-token: write, pull-requests: read }
    with: { stacks: dev, environment: dev }
    secrets: inherit

  # The required reviewers of its environment are the approval.
  prod:
    needs: dev
    uses: ./.github/workflows/reusable-deploy.yml
    permissions: { contents: read, id-token: write, pull-requests: read }
    with: { stacks: prod, environment: prod, images-from: dev }
    secrets: inherit
