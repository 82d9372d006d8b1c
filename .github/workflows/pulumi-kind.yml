# Deploys a small stack with Pulumi's own commands and providers: its image is built by @pulumi/docker, its cluster is one of kind.
name: Pulumi on kind

on:
  schedule:
    - cron: "11 3 * * 2"
  workflow_dispatch:

permissions: {}

concurrency:
  group: pulumi-kind
  cancel-in-progress: false

jobs:
  up:
    name: Up
    runs-on: ubuntu-24.04
    timeout-minutes: 45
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
      - name: Install the dependencies
        run: npm ci --no-audit --no-fund
      - name: Install the Pulumi CLI
        uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
        with:
          pulumi-version: 3.280.0
      # The runner's image has kind and kubectl.
      - name: Create the cluster
        run: kind create cluster --name quorum --wait 120s
      - name: Up, preview and destroy
        run: .github/scripts/up-on-kind.sh
