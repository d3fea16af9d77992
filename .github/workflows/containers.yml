# Plays the exercises in Chapters/Deployment.md with Docker and the official Swift images.
name: Containers

on:
  schedule:
    - cron: '41 5 * * 1'
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

# Every job has the same condition, which Tests/Workbook/README.md explains under "GitHub Actions".
jobs:
  docker:
    name: Docker
    if: >-
      github.event_name == 'workflow_dispatch' || vars.RUN_WORKFLOWS == 'true'
      || (github.event.repository.visibility == 'public' && !github.event.repository.fork)
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false

      - name: Install redis-cli
        run: sudo apt-get update -q && sudo apt-get install -qy redis-tools

      - name: Write the files
        run: |
          docker run --rm --volume "$PWD:/workbook" --workdir /workbook swift:6.3 \
            swift run workbook compose 5 --solution

      - name: Build and start the containers
        run: docker compose -f .workbook/compose/compose.yaml up -d --build

      - name: Play the exercises
        run: |
          set +e
          # shellcheck source=/dev/null
          . .ci/lib/harness
          make_scratch
          play_container_exercises
          summarize
