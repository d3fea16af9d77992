# Gives early warning of a Swift release that breaks the workbook.
name: Newest Swift

on:
  schedule:
    - cron: '23 5 * * 1'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: newest-swift-${{ github.ref }}
  cancel-in-progress: true

jobs:
  release:
    name: Latest release
    uses: ./.github/workflows/test.yml
    with:
      report: doctor-release
      runner: ubuntu-latest
      image: swift:latest

  nightly:
    name: Nightly snapshot
    uses: ./.github/workflows/test.yml
    with:
      report: doctor-nightly
      runner: ubuntu-latest
      image: swiftlang/swift:nightly-main-noble

  macos:
    name: Default Xcode
    uses: ./.github/workflows/test.yml
    with:
      report: doctor-macos
      runner: macos-latest
