# The comment for pull requests of forks. What a fork's run has left is read as data alone: the Markdown is written by the code
# of the main branch, in a job that may write nothing, and posted by a job that reads nothing else.
name: Pull request comment

on:
  workflow_run:
    workflows: [Pull request]
    types: [completed]

permissions: {}

concurrency:
  group: comment-${{ github.event.workflow_run.head_repository.full_name }}-${{ github.event.workflow_run.head_branch }}
  cancel-in-progress: true

jobs:
  write:
    name: Write
    if: >-
      github.event.workflow_run.event == 'pull_request' && github.event.workflow_run.conclusion != 'cancelled' &&
      github.event.workflow_run.head_repository.full_name != github.repository
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      actions: read
      contents: read
    steps:
      # The main branch, with its history: only a commit of it is taken as the base.
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26.15.1
          package-manager-cache: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: review
          path: ${{ runner.temp }}/rendered
          run-id: ${{ github.event.workflow_run.id }}
          github-token: ${{ github.token }}
      - name: Write the Markdown
        run: npx --no quorum review dev prod --head-dir "$RUNNER_TEMP/rendered" --out "$RUNNER_TEMP/comment"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: comment
          path: ${{ runner.temp }}/comment
          if-no-files-found: error
          retention-days: 3

  post:
    name: Post
    needs: write
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: read
      pull-requests: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26.15.1
          package-manager-cache: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: comment
          path: ${{ runner.temp }}/comment
      - name: Post the comments
        run: npx --no quorum github comment "$RUNNER_TEMP/comment/comments"
        env:
          GITHUB_TOKEN: ${{ github.token }}
