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
      - name: Download Apache Kafka for MirrorRulesIT
        run: testing/bench/kafka/fetch
      - name: Enable the I/O controller for SlowDiskIT
        run: echo +io | sudo tee /sys/fs/cgroup/cgroup.subtree_control
      # The tests with network namespaces and mounted file systems are skipped without root.
      - name: Run a part of the soak tests
        env:
          DURE_FAIL_ON_SKIP: '1'
          PART: ${{ matrix.part }}/${{ strategy.job-total }}
        run: sudo --preserve-env env "PATH=$PATH" ./dev soak "$PART"
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: logs-${{ matrix.part }}
          path: |
            target/*.log
            */*/target/surefire-reports

  slow-checks:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/tools
      - run: ./dev test --slow
      - run: ./dev lint java

  new-seeds:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/tools
      - run: ./dev sim --minutes 60

  upgrade:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the last release is built from its commit
      - uses: ./.github/actions/tools
      - run: ./dev accept upgrade

  patches:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/tools
      - run: ./dev sim --sabotage
