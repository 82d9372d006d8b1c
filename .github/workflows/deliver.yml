# Deploys each merge to dev, and the same images to prod after an approval.
name: Deliver

on:
  push:
    branches: [main]

permissions: {}

# Each merge by itself: one that waits for its approval must not hold the next one back from dev. The jobs have groups of their own, so
# that one `up` of a stack follows the other, and none is cancelled: neither one that runs, which would leave a stack half changed, nor one that waits.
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
      - name: All steps
        run: npm run check

  dev:
    name: Up of dev
    needs: check
    if: vars.PULUMI_ORGANIZATION != ''
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    environment: dev
    permissions:
      contents: read
      id-token: write
    concurrency:
      group: up-dev
      cancel-in-progress: false
      queue: max
    outputs:
      digests: ${{ steps.images.outputs.digests }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24.21.0
          package-manager-cache: false
      - name: Install the dependencies
        run: npm ci --no-audit --no-fund
      # A token of an hour, for this run alone: no lasting one is kept anywhere.
      - uses: pulumi/auth-actions@141415910c3beb54e03b48e9057c204c97b956f2 # v2.1.0
        with:
          organization: ${{ vars.PULUMI_ORGANIZATION }}
          requested-token-type: urn:pulumi:token-type:access_token:organization
      - name: Install the Pulumi CLI
        uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
        with:
          pulumi-version: 3.270.0
      - name: Log in to the registry
        run: printf '%s' "$REGISTRY_TOKEN" | docker login "$REGISTRY" --username "$REGISTRY_USER" --password-stdin
        env:
          REGISTRY: ${{ vars.REGISTRY }}
          REGISTRY_USER: ${{ vars.REGISTRY_USER }}
          REGISTRY_TOKEN: ${{ secrets.REGISTRY_TOKEN }}
      - name: Take the key of the hosts
        run: .github/scripts/take-ssh-key.sh
        env:
          SSH_KEY: ${{ secrets.SSH_KEY }}
          SSH_KEY_FILE: ${{ vars.SSH_KEY_FILE }}
      - name: Up
        uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
        with:
          command: up
          stack-name: ${{ vars.PULUMI_ORGANIZATION }}/dev
          upsert: true
          pulumi-version: 3.270.0
          comment-on-summary: true
          policyPacks: policy
      - name: Take the digests of its images
        id: images
        run: .github/scripts/running-digests.sh "$STACK" >> "$GITHUB_OUTPUT"
        env:
          STACK: ${{ vars.PULUMI_ORGANIZATION }}/dev
      - name: Attach to each what it is made of, and a signature where there is a key
        run: .github/scripts/attach-documents.sh "$STACK" "$DIGESTS"
        env:
          STACK: ${{ vars.PULUMI_ORGANIZATION }}/dev
          DIGESTS: ${{ steps.images.outputs.digests }}
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}

  prod:
    name: Up of prod
    needs: dev
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # Its required reviewers are the approval.
    environment: prod
    permissions:
      contents: read
      id-token: write
    concurrency:
      group: up-prod
      cancel-in-progress: false
      queue: max
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24.21.0
          package-manager-cache: false
      - name: Install the dependencies
        run: npm ci --no-audit --no-fund
      # A token of an hour, for this run alone: no lasting one is kept anywhere.
      - uses: pulumi/auth-actions@141415910c3beb54e03b48e9057c204c97b956f2 # v2.1.0
        with:
          organization: ${{ vars.PULUMI_ORGANIZATION }}
          requested-token-type: urn:pulumi:token-type:access_token:organization
      - name: Install the Pulumi CLI
        uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
        with:
          pulumi-version: 3.270.0
      - name: Take the key of the hosts
        run: .github/scripts/take-ssh-key.sh
        env:
          SSH_KEY: ${{ secrets.SSH_KEY }}
          SSH_KEY_FILE: ${{ vars.SSH_KEY_FILE }}
      - name: Log in to the registry
        if: vars.REGISTRY != ''
        run: printf '%s' "$REGISTRY_TOKEN" | docker login "$REGISTRY" --username "$REGISTRY_USER" --password-stdin
        env:
          REGISTRY: ${{ vars.REGISTRY }}
          REGISTRY_USER: ${{ vars.REGISTRY_USER }}
          REGISTRY_TOKEN: ${{ secrets.REGISTRY_TOKEN }}
      - name: Take the images that dev runs
        id: images
        run: .github/scripts/use-digests.sh "$STACK" "$DIGESTS" >> "$GITHUB_OUTPUT"
        env:
          STACK: ${{ vars.PULUMI_ORGANIZATION }}/prod
          DIGESTS: ${{ needs.dev.outputs.digests }}
      - name: See what they are made of, and who signed them
        run: npm run supply-chain -- verify --stack prod
      - name: Up
        uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
        with:
          command: up
          stack-name: ${{ vars.PULUMI_ORGANIZATION }}/prod
          upsert: true
          pulumi-version: 3.270.0
          comment-on-summary: true
          policyPacks: policy
      - name: See that it runs the same images
        run: .github/scripts/check-digests.sh "$STACK" "$DIGESTS"
        env:
          STACK: ${{ vars.PULUMI_ORGANIZATION }}/prod
          DIGESTS: ${{ steps.images.outputs.digests }}
