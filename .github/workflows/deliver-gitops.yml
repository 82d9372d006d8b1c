# Commits the rendered manifests of each merge to a branch that Argo CD or Flux reads (docs/delivery/gitops.md). Needs no access to a cluster.
name: Deliver by GitOps

on:
  # After the checks of the merge.
  workflow_run:
    workflows: [Deliver]
    branches: [main]
    types: [completed]

permissions: {}

concurrency:
  group: deliver-gitops-${{ github.event.workflow_run.head_sha }}
  cancel-in-progress: false

jobs:
  render:
    name: Render
    if: github.event.workflow_run.conclusion == 'success' && vars.GITOPS_STACKS != ''
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    environment: gitops
    permissions:
      contents: write
    # One writer at a time, and none is left out.
    concurrency:
      group: render-gitops
      cancel-in-progress: false
      queue: max
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0
          ref: ${{ github.event.workflow_run.head_sha }}
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26.15.1
          package-manager-cache: false
      - name: Log in to the registry
        shell: bash
        run: printf '%s' "$REGISTRY_TOKEN" | docker login "$REGISTRY" --username "$REGISTRY_USER" --password-stdin
        env:
          REGISTRY: ${{ vars.REGISTRY }}
          REGISTRY_USER: ${{ vars.REGISTRY_USER }}
          REGISTRY_TOKEN: ${{ secrets.REGISTRY_TOKEN }}
      - name: Render and commit
        run: |
          gh auth setup-git
          read -ra stacks <<< "$GITOPS_STACKS"
          .github/scripts/deliver-render.sh "${stacks[@]}"
        env:
          GH_TOKEN: ${{ github.token }}
          BRANCH: ${{ vars.GITOPS_BRANCH || 'deploy' }}
          GITOPS_STACKS: ${{ vars.GITOPS_STACKS }}
          QUORUM_SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
