name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

# Learners push their answers to forks, where the commands that expect unsolved chapters would fail.
jobs:
  checks:
    name: Linters, graders and released answers
    if: ${{ !github.event.repository.fork || github.event_name != 'push' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # The released answers come from Git's history.
          fetch-depth: 0

      - name: Build actionlint, which Debian 12 doesn't package
        run: CGO_ENABLED=0 GOBIN=$RUNNER_TEMP go install github.com/rhysd/actionlint/cmd/actionlint@v1.7.12

      # This version of Swift recorded the tour and the figures, so it can tell if they're stale.
      - name: Run the checks
        run: |
          docker run --rm --init --shm-size 1g --workdir /workbook \
            --volume "$PWD:/workbook:ro" --volume "$RUNNER_TEMP/actionlint:/usr/local/bin/actionlint" \
            swift:6.3.1-bookworm bash -ec '
              apt-get update -q
              apt-get install -qy --no-install-recommends curl procps python3-pip
              git config --global safe.directory "*"
              .ci/run'

  linux:
    name: Linux
    if: ${{ !github.event.repository.fork || github.event_name != 'push' }}
    uses: ./.github/workflows/test.yml
    with:
      report: doctor-linux
      runner: ubuntu-24.04
      image: swift:6.3-bookworm
      # Ubuntu's Chromium is a snap, which doesn't run in a container, so this job uses Debian.
      packages: chromium

  arm:
    name: Linux on Arm
    if: ${{ !github.event.repository.fork || github.event_name != 'push' }}
    uses: ./.github/workflows/test.yml
    with:
      report: doctor-arm
      # This is what the dev container runs on Apple silicon.
      runner: ubuntu-24.04-arm
      image: swift:6.3-noble

  macos:
    name: macOS
    if: ${{ !github.event.repository.fork || github.event_name != 'push' }}
    uses: ./.github/workflows/test.yml
    with:
      report: doctor-macos
      # Xcode 26.4 is the first with Swift 6.3, and the macos-15 image doesn't have it.
      runner: macos-26
      xcode: /Applications/Xcode_26.4.app

  xcode-27:
    name: Xcode 27
    if: ${{ !github.event.repository.fork || github.event_name != 'push' }}
    uses: ./.github/workflows/test.yml
    with:
      report: doctor-xcode-27
      # Each macOS image has only one major version of Xcode.
      runner: xcode-27
