# Detects drift: fails if objects in the cluster were changed by hand.
name: Drift

on:
  schedule:
    - cron: "23 4 * * *"
  workflow_dispatch:

permissions: {}

concurrency:
  group: drift
  cancel-in-progress: false

jobs:
  drift:
    if: vars.PULUMI_ORGANIZATION != '' || vars.PULUMI_BACKEND_URL != ''
    strategy:
      fail-fast: false
      matrix:
        stack: [dev, prod]
    uses: ./.github/workflows/reusable-drift.yml
    permissions: { contents: read, id-token: write }
    with:
      stacks: ${{ matrix.stack }}
      environment: ${{ matrix.stack }}-drift
    secrets: inherit
