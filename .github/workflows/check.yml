name: check

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: check-${{ github.ref }}
  cancel-in-progress: true

jobs:
  # The format needs clang-format 14, which only Debian 12 has.
  format:
    runs-on: ubuntu-latest
    container: debian:12
    steps:
      - run: apt-get update -q && apt-get install -qy --no-install-recommends ca-certificates clang-format git
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          top=$PWD && . .ci/setup.sh && . .ci/steps.sh && check_format
        shell: bash
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container:
      image: gcc:16
      # The tests create namespaces, and need an init process that reaps orphans.
      options: --privileged --init
    env:
      CCACHE_DIR: /var/cache/ccache
    steps:
      # Without git, the checkout would be an archive. The linters need the history to find new files.
      - name: Install git
        run: |
          apt-get update -q
          apt-get install -qy --no-install-recommends ca-certificates git zstd
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - name: Install CMake
        run: |
          curl -fsSL "https://github.com/Kitware/CMake/releases/download/v4.4.4/cmake-4.4.4-linux-$(uname -m).tar.gz" |
            tar -xz -C /usr/local --strip-components=1
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: actions/cache@v4
        with:
          path: ${{ env.CCACHE_DIR }}
          key: ccache-${{ github.sha }}
          restore-keys: ccache-
      - run: .ci/run
