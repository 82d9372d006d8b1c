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

  # Without any credential, so for forks too: the difference of what is rendered, for the job's page; and the render itself,
  # from which the workflow "Pull request comment" writes its comment with the code of the main branch.
  diff:
    name: Difference
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
    steps:
      # The merge of the pull request into its base: its first parent is the base, just as it is now.
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 2
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24.21.0
          package-manager-cache: false
      - name: Compare the renders
        run: .github/scripts/render-pull-request.sh rendered
        env:
          ALLOW_EMPTY_VOLUMES: ${{ contains(github.event.pull_request.labels.*.name, 'allow-empty-volumes') && 'true' || '' }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: rendered
          path: rendered
          include-hidden-files: true
          if-no-files-found: error
          retention-days: 3

  # The same as a comment for reviewers. For forks, the workflow "Pull request comment" posts it.
  comment:
    name: Comment
    needs: diff
    if: >-
      github.event.pull_request.head.repo.full_name == github.repository && github.actor != 'dependabot[bot]'
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: read
      pull-requests: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: rendered
          path: ${{ runner.temp }}/rendered
      - name: Post the comments
        run: .github/scripts/post-comment.sh "$RUNNER_TEMP/rendered/diff"
        env:
          GH_TOKEN: ${{ github.token }}
          HEAD_OWNER: ${{ github.repository_owner }}
          HEAD_BRANCH: ${{ github.event.pull_request.head.ref }}
          HEAD_SHA: ${{ github.event.pull_request.head.sha }}

  # A preview runs the branch's code with a token that decrypts state. So a stack has one only where its environment has required
  # reviewers, which no file of the repository can set.
  reviewed:
    name: Stacks to preview
    # Of forks, and of bots that get no token, the difference says what changes.
    if: >-
      github.event.pull_request.head.repo.full_name == github.repository &&
      github.actor != 'dependabot[bot]' && vars.PULUMI_ORGANIZATION != ''
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      actions: read
      contents: read
    outputs:
      stacks: ${{ steps.reviewed.outputs.stacks }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: Find the environments with reviewers
        id: reviewed
        run: .github/scripts/reviewed-stacks.sh dev prod >> "$GITHUB_OUTPUT"
        env:
          GH_TOKEN: ${{ github.token }}
          # The token of this team can read no other stack, so the preview of dev needs no approval.
          WITHOUT_REVIEW: ${{ vars.PULUMI_DEV_TEAM != '' && 'dev' || '' }} ${{ vars.PREVIEW_WITHOUT_REVIEW }}

  preview:
    name: Preview of ${{ matrix.stack }}
    needs: reviewed
    if: >-
      github.event.pull_request.head.repo.full_name == github.repository && needs.reviewed.outputs.stacks != '[]'
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        stack: ${{ fromJSON(needs.reviewed.outputs.stacks) }}
    # Its required reviewers look at the branch first: its credentials read all secrets of the state, and change nothing.
    environment: ${{ matrix.stack }}-preview
    permissions:
      contents: read
      id-token: write
      pull-requests: write
    concurrency:
      group: preview-${{ matrix.stack }}-${{ github.event.pull_request.number }}
      cancel-in-progress: true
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
          requested-token-type: >-
            ${{ matrix.stack == 'dev' && vars.PULUMI_DEV_TEAM != '' && 'urn:pulumi:token-type:access_token:team' ||
            'urn:pulumi:token-type:access_token:organization' }}
          scope: ${{ matrix.stack == 'dev' && vars.PULUMI_DEV_TEAM != '' && format('team:{0}', vars.PULUMI_DEV_TEAM) || '' }}
      - name: Install the Pulumi CLI
        uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
        with:
          pulumi-version: 3.270.0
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
          upsert: true
          pulumi-version: 3.270.0
          diff: true
          comment-on-pr: true
          comment-on-summary: true
          always-include-summary: true
          policyPacks: policy
