name: CI
on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    name: Checks (Node ${{ matrix.node }})
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        node: [20, 22]
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      # Go builds actionlint.
      - uses: actions/setup-go@v6
        with:
          go-version: '1.26'
          cache: false
      - run: npm ci
      - run: npm run check
        env:
          CHAOS_TESTS_SKIP_NOTHING: 1

  fast:
    name: Fast tests (Node ${{ matrix.node }})
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        node: [20, 22]
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends nftables uidmap
      # Some tests switch to other users, who need user namespaces and access to the checkout.
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0 && chmod o+rx ~
      - run: npm ci
      - run: .ci/as-root npm run test:fast

  coverage:
    name: Coverage
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 22
          cache: npm
      - run: npm ci
      - run: npm run coverage
      - uses: actions/upload-artifact@v6
        with:
          name: coverage
          path: |
            coverage
            !coverage/tmp
          retention-days: 14

  # Runs the README's commands as an ordinary user, with Ubuntu's restriction of user namespaces enabled.
  quick-start:
    name: Quick start
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
        with:
          full: 'false'
      - run: npm test

  # Fills the cache once, so that the jobs below do not each compile the kernels.
  build:
    name: Kernels and images
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup

  suite:
    name: Tests (${{ matrix.suite }})
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        suite: [warp, real-time, extended, browser]
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: .ci/as-root npm run test:all -- ${{ matrix.suite }}
