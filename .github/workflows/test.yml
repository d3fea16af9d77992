# Runs the README's commands and `doctor --all` on one platform. Other workflows call this one.
# It has no trigger of its own, so their conditions decide whether it runs.
name: Test

on:
  workflow_call:
    inputs:
      report:
        description: The name of the artifact that holds the doctor's report.
        type: string
        required: true
      runner:
        description: The runner's label.
        type: string
        required: true
      image:
        description: The Debian or Ubuntu image that provides Swift. Omit it on macOS.
        type: string
      packages:
        description: Additional packages to install in the image, separated by spaces.
        type: string
      xcode:
        description: The path of the Xcode to use instead of the runner's default.
        type: string

permissions:
  contents: read

defaults:
  run:
    # This enables pipefail. In a container, the default would be sh.
    shell: bash

jobs:
  test:
    name: Test
    runs-on: ${{ inputs.runner }}
    timeout-minutes: 120
    container:
      # If this is empty, the job runs directly on the runner.
      image: ${{ inputs.image }}
      # Tests kill process trees, so the container needs an init process to reap the orphans.
      # Chromium needs more shared memory than Docker's default of 64 MB.
      options: --init --shm-size 1g
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false

      - name: Prepare the container
        if: inputs.image != ''
        env:
          DEBIAN_FRONTEND: noninteractive
          PACKAGES: ${{ inputs.packages }}
        run: |
          read -ra packages <<<"$PACKAGES"
          apt-get update -q
          # The tests need /bin/kill, which is in procps.
          apt-get install -qy --no-install-recommends \
            curl procps python3-pip redis-tools "${packages[@]}"
          python3 -m pip install -q --break-system-packages redis

      # The container runs as root, which never sees a permission error.
      - name: Run Swift as an ordinary user
        if: inputs.image != ''
        run: |
          useradd --create-home learner
          chown -R learner: "$GITHUB_WORKSPACE"
          mkdir /opt/as-learner
          cat >/opt/as-learner/swift <<SCRIPT
          #!/bin/sh
          export HOME=/home/learner PATH="$PATH"
          exec setpriv --reuid learner --regid learner --init-groups swift "\$@"
          SCRIPT
          chmod +x /opt/as-learner/swift
          echo /opt/as-learner >>"$GITHUB_PATH"

      # DEVELOPER_DIR wouldn't be enough, because some tests run the compiler with only PATH set.
      - name: Select Xcode
        if: inputs.xcode != ''
        env:
          XCODE: ${{ inputs.xcode }}
        run: sudo xcode-select --switch "$XCODE"

      - name: Show the Swift version
        id: swift
        run: swift --version

      - name: Show what to do next
        timeout-minutes: 20
        run: swift run workbook

      - name: Run the reference solution
        timeout-minutes: 20
        run: swift run workbook simulate 4 --solution --faults tour

      - name: Serve the puzzles
        timeout-minutes: 20
        run: |
          log=$RUNNER_TEMP/explore.log
          swift run workbook explore 4 --open >"$log" 2>&1 &
          until grep -qF 'Press Ctrl-C' "$log"; do kill -0 $! && sleep 1 || exit 1; done
          curl -fsS "$(grep -oE 'http://127\.0\.0\.1:[0-9]+/' "$log")" | grep -F '<h1>Break Raft</h1>'
          kill $!

      # A failed build also exits with 1, so this step and the next check the message too.
      - name: Grade the first step, which isn't implemented yet
        timeout-minutes: 15
        run: |
          status=0
          swift run workbook check 1.1 2>&1 | tee "$RUNNER_TEMP/check.log" || status=$?
          test "$status" = 1
          grep -F '1.1  Sequential awaits: not implemented yet' "$RUNNER_TEMP/check.log"
          swift run workbook hint 1.1
          status=0
          swift run workbook check 1 2>&1 | tee "$RUNNER_TEMP/check.log" || status=$?
          test "$status" = 1
          grep -F 'Next: implement 1.1' "$RUNNER_TEMP/check.log"

      # Each of the remaining steps runs even if another has failed, so one run shows every problem.
      - name: Test the first chapter, which isn't implemented yet
        if: ${{ !cancelled() && steps.swift.outcome == 'success' }}
        timeout-minutes: 15
        run: |
          status=0
          CHAPTER=1 swift test 2>&1 | tee "$RUNNER_TEMP/chapter.log" || status=$?
          test "$status" = 1
          grep -F '1.1  Sequential awaits: not implemented yet' "$RUNNER_TEMP/chapter.log"
          status=0
          CHAPTER=3 swift test 2>&1 | tee "$RUNNER_TEMP/chapter.log" || status=$?
          test "$status" = 1
          grep -F 'Next: implement 3.1 ' "$RUNNER_TEMP/chapter.log"

      - name: Test all the chapters, which aren't implemented yet
        if: ${{ !cancelled() && steps.swift.outcome == 'success' }}
        timeout-minutes: 20
        run: |
          status=0
          swift test 2>&1 | tee "$RUNNER_TEMP/chapters.log" || status=$?
          test "$status" = 1
          grep -F '1.1  Sequential awaits: not implemented yet' "$RUNNER_TEMP/chapters.log"

      - name: Watch the first chapter
        if: ${{ !cancelled() && steps.swift.outcome == 'success' }}
        timeout-minutes: 15
        run: |
          log=$RUNNER_TEMP/watch.log
          touch "$log"
          swift run workbook watch >"$log" 2>&1 &
          watcher=$!
          trap 'cat "$log"; kill "$watcher" || true' EXIT
          until grep -qF 'Save to regrade' "$log"; do
            # Fail if the command has exited.
            kill -0 "$watcher"
            sleep 1
          done

      - name: Test a chapter's solution
        if: ${{ !cancelled() && steps.swift.outcome == 'success' }}
        timeout-minutes: 30
        run: SOLUTION=1 CHAPTER=4 swift test

      - name: Test every chapter's solution
        if: ${{ !cancelled() && steps.swift.outcome == 'success' }}
        timeout-minutes: 30
        run: SOLUTION=1 swift test

      - name: Check the machine
        id: doctor
        if: ${{ !cancelled() && steps.swift.outcome == 'success' }}
        timeout-minutes: 30
        run: swift run workbook doctor --all

      - name: Upload the doctor's report
        if: ${{ !cancelled() && steps.doctor.outcome != 'skipped' }}
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: ${{ inputs.report }}
          path: .workbook/doctor.txt
          include-hidden-files: true
          if-no-files-found: error

      - name: Serve the website
        if: ${{ !cancelled() && steps.swift.outcome == 'success' }}
        timeout-minutes: 20
        run: |
          log=$RUNNER_TEMP/book.log
          touch "$log"
          swift run workbook book >"$log" 2>&1 &
          server=$!
          trap 'cat "$log"; kill "$server" || true' EXIT
          until url=$(grep -Eom 1 'http://127\.0\.0\.1:[0-9]+/' "$log"); do
            # Fail if the server has exited.
            kill -0 "$server"
            sleep 1
          done
          curl --fail --location --silent --show-error --output /dev/null "$url"

      - name: Run the workbook's own tests
        if: ${{ !cancelled() && steps.swift.outcome == 'success' }}
        timeout-minutes: 40
        run: OWN_TESTS=1 swift test
