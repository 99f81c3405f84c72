name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      # Helm comes from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: npm ci --ignore-scripts
      # Installing the image's Debian packages needs root.
      - run: sudo -EH env "PATH=$PATH" XDG_CACHE_HOME=/var/cache node scripts/release.ts "$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: out/release
          if-no-files-found: error

  # The archives are all built on one machine, so this is the first time that three of them run.
  archive:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        include:
          - { platform: linux-x64, runner: ubuntu-24.04 }
          - { platform: linux-arm64, runner: ubuntu-24.04-arm }
          - { platform: darwin-x64, runner: macos-15-intel }
          - { platform: darwin-arm64, runner: macos-15 }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 15
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
      - name: Run the simulated demo
        env:
          PLATFORM: ${{ matrix.platform }}
        run: |
          shasum -a 256 -c cpr-*-"$PLATFORM".tar.gz.sha256
          tar -xzf cpr-*-"$PLATFORM".tar.gz
          env -i HOME="$HOME" PATH=/usr/bin:/bin cpr-*-"$PLATFORM"/bin/cpr demo --simulated --yes

  # A separate job, so that no dependency runs with write access to the repository.
  draft:
    needs: archive
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes 'See CHANGELOG.md.' ./*
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
