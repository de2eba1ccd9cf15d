name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  soak:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/tools
      - name: Install the tools for network faults
        run: sudo apt-get update -qq && sudo apt-get install -qq -y iproute2 nftables
      # The tests with network namespaces and mounted file systems are skipped without root.
      - name: Run a part of the soak tests
        env:
          PART: ${{ matrix.part }}/${{ strategy.job-total }}
        run: sudo --preserve-env env "PATH=$PATH" ./dev soak "$PART"
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: logs-${{ matrix.part }}
          path: |
            target/*.log
            */*/target/surefire-reports

  new-seeds:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/tools
      - run: ./dev sim --minutes 60

  patches:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/tools
      - run: ./dev sim --sabotage
