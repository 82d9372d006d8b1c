# A report on the backups of etcd: which there are, and whether the newest one can be restored.
name: Restore drill

on:
  schedule:
    - cron: "37 5 * * 1"
  workflow_dispatch:

permissions: {}

concurrency:
  group: restore-drill
  cancel-in-progress: false

jobs:
  report:
    name: Report
    if: vars.CLUSTER_ENDPOINT != ''
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    environment: prod-drill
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
      # The API server takes this run's own identity (docs/delivery/delivery.md): no key of the cluster is kept anywhere.
      - name: Sign in to the cluster
        run: .github/scripts/sign-in.sh prod
        env:
          CLUSTER_ENDPOINT: ${{ vars.CLUSTER_ENDPOINT }}
          CLUSTER_CA: ${{ vars.CLUSTER_CA }}
      - name: Drill
        run: .github/scripts/report-drill.sh prod
