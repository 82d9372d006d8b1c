# What a pull request is checked by, and what it would change. Nothing here brings anything up.
name: Pull request

on:
  pull_request:
    branches: [main]

permissions: {}

# A push makes the runs of the one before it pointless. No `up` is in this group, so none can be cancelled by it.
concurrency:
  group: pull-request-${{ github.event.pull_request.number }}
  cancel-in-progress: true

jobs:
  check:
    name: Check
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
    steps:
      # With all of the history: one of the steps looks for secrets in it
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
      # The steps of `npm run check`, each by its name: tools/check-steps.ts says what they are.
      - name: Format
        if: ${{ !cancelled() }}
        run: npm run check -- format
      - name: Lint
        if: ${{ !cancelled() }}
        run: npm run check -- lint
      - name: Wording
        if: ${{ !cancelled() }}
        run: npm run check -- wording
      - name: Types
        if: ${{ !cancelled() }}
        run: npm run check -- types
      - name: Structure
        if: ${{ !cancelled() }}
        run: npm run check -- structure
      - name: Pages
        if: ${{ !cancelled() }}
        run: npm run check -- pages
      - name: Workflows
        if: ${{ !cancelled() }}
        run: npm run check -- workflows
      - name: Secrets
        if: ${{ !cancelled() }}
        run: npm run check -- secrets
      - name: Dependencies
        if: ${{ !cancelled() }}
        run: npm run check -- dependencies
      - name: Policy
        if: ${{ !cancelled() }}
        run: npm run check -- policy
      - name: Rule tests
        if: ${{ !cancelled() }}
        run: npm run check -- rules
      - name: Schemas of the manifests
        if: ${{ !cancelled() }}
        run: npm run check -- schemas
      - name: Mesh
        if: ${{ !cancelled() }}
        run: npm run check -- mesh
      - name: Unit tests
        if: ${{ !cancelled() }}
        run: npm run check -- unit
      - name: Integration tests
        if: ${{ !cancelled() }}
        run: npm run check -- integration

  # For forks, the workflow "Pull request comment" posts the comment.
  review:
    name: Review
    uses: ./.github/workflows/reusable-review.yml
    permissions: { actions: read, contents: read, id-token: write, pull-requests: write }
    with:
      stacks: dev prod
      # The token of this team can read no other stack, so the preview of dev needs no approval.
      without-review: ${{ vars.PULUMI_DEV_TEAM != '' && 'dev' || '' }} ${{ vars.PREVIEW_WITHOUT_REVIEW }}
