# What the tests only simulate: the publishers of images, charts and programs, a cluster of kind, and a server with its own kernel.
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
      - name: Install the Pulumi CLI
        uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
        with:
          pulumi-version: 3.280.0
      - name: Prove quorum on that cluster
        run: npm run prove -- --context kind-kind --out "$GITHUB_STEP_SUMMARY" --yes

  server:
    name: The guide to rented servers on ${{ matrix.system }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - system: Debian 13
            image: https://cloud.debian.org/images/cloud/trixie/latest/debian-13-genericcloud-amd64.qcow2
          - system: Ubuntu 24.04
            image: https://cloud-images.ubuntu.com/releases/noble/release/ubuntu-24.04-server-cloudimg-amd64.img
    runs-on: ubuntu-24.04
    timeout-minutes: 75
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
      - name: Install the Pulumi CLI
        uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
        with:
          pulumi-version: 3.280.0
      - name: Boot the server
        env:
          IMAGE: ${{ matrix.image }}
        run: .github/scripts/boot-server.sh "$IMAGE"
      - name: Prove quorum on that server
        run: npm run prove -- --host admin@192.168.122.11 --out "$GITHUB_STEP_SUMMARY" --yes
