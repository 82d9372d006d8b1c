# The long tests: kills, layouts of several hosts, thousands of mutated configurations.
name: Soak

on:
  schedule:
    - cron: "11 1 * * 6"
  workflow_dispatch:

permissions: {}

concurrency:
  group: soak
  cancel-in-progress: false

jobs:
  soak:
    name: Soak tests
    # They make hosts of their own, as root: a machine of the site's own where one is named.
    runs-on: ${{ vars.SOAK_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 350
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24.21.0
          package-manager-cache: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: 1.26.x
          cache: false
      # The checkers are built from their Go modules once for each content of their go.mod files.
      - uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: ~/.cache/quorum
          key: parts-${{ runner.os }}-${{ hashFiles('src/local/toolchain/*/**') }}
      - name: Soak tests
        run: sudo --preserve-env=HOME env "PATH=$PATH" npm run test:soak
