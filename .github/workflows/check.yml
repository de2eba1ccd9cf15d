name: Check

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          # The mutation patches are selected by comparing with the base of the change.
          fetch-depth: 0
      - uses: ./.github/actions/tools
      # The tests with network namespaces and mounted file systems are skipped without root.
      - name: Run .ci/run
        env:
          DURE_BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
          CHROMIUM: /usr/bin/google-chrome
        run: sudo --preserve-env env "PATH=$PATH" .ci/run
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: logs
          path: |
            target/*.log
            */*/target/surefire-reports
