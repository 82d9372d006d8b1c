# What the tests only simulate: the publishers of images, charts and programs, and the README's commands on a real cluster of kind.
name: With the internet

on:
  schedule:
    - cron: "41 3 * * 3"
  workflow_dispatch:

permissions: {}

concurrency:
  group: internet
  cancel-in-progress: false

jobs:
  pins:
    name: Pins exist
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26.15.1
          package-manager-cache: false
      - name: Ask the publishers
        run: npm run pins

  laptop:
    name: The README's commands on kind
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26.15.1
          package-manager-cache: false
      - name: Create the cluster
        run: |
          command -v kind || GOBIN=/usr/local/bin go install sigs.k8s.io/kind@latest
          kind create cluster --wait 120s
      - name: Start the sample
        run: npm start -- --context kind-kind
      - name: Show its status, and remove it
        run: |
          npx quorum status --context kind-kind
          npx quorum down --context kind-kind --yes
      - name: Deploy examples/hello
        run: |
          cp -r examples/hello ../hello
          git init ../hello
          npm run install-in ../hello/deploy
          cd ../hello/deploy
          npx --no quorum init
          npx --no quorum up
