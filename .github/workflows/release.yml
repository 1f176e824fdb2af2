name: Release

on:
  workflow_dispatch:
  schedule:
    - cron: '0 3 * * 0'

permissions:
  contents: read

# ci.yml explains the settings that the two workflows have in common.
env:
  HOME: /root
  BACKTAB_DEBIAN_SNAPSHOT: ${{ vars.BACKTAB_DEBIAN_SNAPSHOT }}

jobs:
  # One job asks Debian for the locked files, in place of every part.
  downloads:
    runs-on: ubuntu-latest
    timeout-minutes: 150
    container:
      image: debian:12
    steps:
      - name: Install what the checkout, Node.js and the cache need
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends ca-certificates git libatomic1 zstd
      - run: chown "$(id -u):$(id -g)" .
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: ./.github/actions/downloads

  part:
    needs: downloads
    strategy:
      fail-fast: false
      matrix:
        part:
          - core
          - durability
          - simulator
          - core-sdk
          - core-packages
          - servers
          - test-databases
          - postgres-18
          - postgres-older
          - postgis
          - mariadb
          - php
          - python
          - browsers
          - languages
          - newest
          - gallery
          - libraries
          - census
    runs-on: ubuntu-latest
    timeout-minutes: 150
    container:
      image: debian:12
      options: --init --shm-size=2g --privileged
      volumes:
        - /usr:/runner/usr
    env:
      BACKTAB_STORE_GB: 30
    steps:
      - name: Install what the checkout, Node.js and the cache need
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends bzip2 ca-certificates git libatomic1 make xz-utils zstd
      - run: chown "$(id -u):$(id -g)" .
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The tests build earlier releases.
          fetch-depth: 0
      - run: .github/prepare-runner.sh
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: tools/native-tools.sh
      # No builds are restored, so each part shows that it works on a new machine.
      - uses: ./.github/actions/downloads
        with:
          must-be-cached: true
      - run: make release PART=${{ matrix.part }}
      - uses: actions/upload-artifact@v6
        with:
          name: ${{ matrix.part }}
          path: |
            build/dist
            verified.json
          if-no-files-found: error
