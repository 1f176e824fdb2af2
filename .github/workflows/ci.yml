name: CI

on: [push, pull_request]

permissions:
  contents: read

# A run on the default branch tests only its own push, so no later one may cancel or replace it.
concurrency:
  group: ci-${{ github.ref_name == github.event.repository.default_branch && github.run_id || github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-latest
    # A change to the core adds its slower tests.
    timeout-minutes: 240
    container:
      image: debian:12
      # Browsers leave orphans to reap, and need more shared memory than the default. Tests create namespaces.
      options: --init --shm-size=2g --privileged
      volumes:
        - /usr:/runner/usr
    env:
      # Firefox refuses to run as root in another user's home, which the runner's is.
      HOME: /root
      BACKTAB_DEBIAN_SNAPSHOT: ${{ vars.BACKTAB_DEBIAN_SNAPSHOT }}
    steps:
      - name: Install what the checkout, Node.js and the cache need
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends bzip2 ca-certificates git libatomic1 make xz-utils zstd
      # Git refuses another user's directory, and a test in a user namespace cannot write to it.
      - run: chown "$(id -u):$(id -g)" .
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The tests read earlier releases, and the choice of tests needs the base.
          fetch-depth: 0
      - run: .github/prepare-runner.sh
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: tools/native-tools.sh
      # The tests need few of these files, and take Debian's current version of one that is missing.
      - uses: ./.github/actions/downloads
        continue-on-error: true
      # Entries are named by their inputs, so the newest store is always safe to start from.
      - uses: actions/cache/restore@v5
        id: store
        with:
          path: |
            ~/.cache/backtab/store/*
            !~/.cache/backtab/store/downloads
            ~/.cache/go-build
          key: store-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: store-
      - run: .ci/run
        env:
          # Any other branch is compared as a whole, which includes the pushes whose runs were cancelled.
          BACKTAB_BASE: >-
            ${{ github.ref_name == github.event.repository.default_branch && github.event.before
            || format('origin/{0}', github.base_ref || github.event.repository.default_branch) }}
      # The job `wrappers` links zlib, and has no Debian mirror from which to build it.
      - run: make dist SERVERS=redis PORTS=zlib
      - uses: actions/cache/save@v5
        if: ${{ !cancelled() && steps.store.outcome == 'success' }}
        with:
          path: |
            ~/.cache/backtab/store/*
            !~/.cache/backtab/store/downloads
            ~/.cache/go-build
          key: ${{ steps.store.outputs.cache-primary-key }}
      - uses: actions/upload-artifact@v6
        with:
          name: packages
          path: |
            build/dist
            release/try-packages.ts
          if-no-files-found: error

  packages:
    needs: test
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
        node: [24, 26]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 15
    steps:
      - uses: actions/setup-node@v5
        with:
          node-version: ${{ matrix.node }}
      - uses: actions/download-artifact@v7
        with:
          name: packages
      - run: node release/try-packages.ts build/dist

  wrappers:
    needs: test
    runs-on: macos-latest
    timeout-minutes: 40
    steps:
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: actions/setup-go@v6
        with:
          go-version: '1.27'
          cache: false
      # Bash, make and the other basic tools stay Apple's.
      - name: Install the compilers and build systems
        run: |
          brew install llvm lld autoconf cmake meson ninja pkgconf
          rustup toolchain install 1.98 --profile minimal --component rust-src
          rustup default 1.98
      - uses: actions/download-artifact@v7
        with:
          name: packages
      - run: node release/try-packages.ts --wrappers build/dist
