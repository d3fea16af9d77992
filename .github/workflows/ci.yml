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
