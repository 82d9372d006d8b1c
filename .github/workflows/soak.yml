# The long tests, with a job for each journey, and for each other group of tools/soak/groups.ts.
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
    name: ${{ matrix.group }}
    strategy:
      fail-fast: false
      matrix:
        group:
          - journeys/data
          - journeys/mesh-and-alerts
          - journeys/one-server
          - journeys/releases
          - journeys/three-servers
          - analyzers
          - no-cluster
          - deployment
          - install
          - old-releases
          - apps
          - data
          - monitoring
          - mesh
          - one-host
          - several-hosts
          - servers
    # They make hosts of their own, as root: a machine of the site's own where one is named.
    runs-on: ${{ vars.SOAK_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 360
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # Tests check out earlier releases.
          fetch-depth: 0
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26.15.1
          package-manager-cache: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: 1.27.x
          cache: false
      - name: Install micromamba
        run: |
          if ! command -v micromamba; then
            conda create --yes --prefix "$RUNNER_TEMP/mamba" --override-channels --channel conda-forge micromamba
            sudo ln --symbolic --force "$RUNNER_TEMP/mamba/bin/micromamba" /usr/local/bin/
          fi
      - name: Soak tests
        # This limit leaves time to keep the results.
        timeout-minutes: 320
        env:
          GROUP: ${{ matrix.group }}
        run: sudo --preserve-env=HOME env "PATH=$PATH" QUORUM_TEST_CHARTS=online npm run test:soak -- "$GROUP" --restart
      # The other files bring their own Pulumi CLI, so the released one is installed after them.
      - uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
        if: ${{ !cancelled() && matrix.group == 'deployment' }}
        with:
          pulumi-version: 3.280.0
      - name: Soak test of the released Pulumi CLI
        if: ${{ !cancelled() && matrix.group == 'deployment' }}
        timeout-minutes: 30
        run: sudo --preserve-env=HOME env "PATH=$PATH" npm run test:soak -- deployment/pulumi-cli
      - name: Copy the results
        if: ${{ always() }}
        run: sudo install --mode 644 test/soak/results.json "$RUNNER_TEMP"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: ${{ always() }}
        with:
          name: soak-${{ strategy.job-index }}-${{ github.run_attempt }}
          path: ${{ runner.temp }}/results.json
      - name: Clean the runner for the next group
        if: ${{ always() && vars.SOAK_RUNNER }}
        run: |
          sudo --preserve-env=HOME env "PATH=$PATH" npm run test:soak -- --remove
          sudo --preserve-env=HOME env "PATH=$PATH" npm run local -- reset
          sudo chown --recursive "$(id -u):$(id -g)" .
