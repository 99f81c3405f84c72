name: Test

on:
  workflow_call:
    inputs:
      arguments:
        description: The arguments of the npm script
        type: string
        required: true
      script:
        type: string
        default: test
      cache:
        description: Jobs that need the same programs share a cache
        type: string
        required: true
      timeout-minutes:
        type: number
        default: 45

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.timeout-minutes }}
    env:
      CACHE: /var/cache/control-plane-recovery
    steps:
      - uses: actions/checkout@v5
        with:
          # The upgrade tests check out earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          cache: npm
      # Kubernetes and the S3 server come from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: npm ci --ignore-scripts

      # The cache action does not run as root, and the nodes' files must keep their owners. It therefore gets an archive.
      - id: cache
        uses: actions/cache@v4
        with:
          path: ${{ runner.temp }}/cache.tar
          key: ${{ inputs.cache }}-${{ hashFiles('lab/binaries/**', 'lab/base/**', 'lib/install/go*.ts', 'worker/local-server/sources.ts', 'worker/local-server/go/*') }}
      - name: Unpack the cache
        if: steps.cache.outputs.cache-hit == 'true'
        run: |
          sudo mkdir -p "$CACHE"
          sudo tar --extract --numeric-owner --file "$RUNNER_TEMP/cache.tar" --directory "$CACHE"
          rm "$RUNNER_TEMP/cache.tar"

      # The lab needs root for its namespaces and mounts.
      - run: sudo -EH env "PATH=$PATH" XDG_CACHE_HOME=/var/cache npm run ${{ inputs.script }} -- ${{ inputs.arguments }}

      # What is excluded takes seconds to rebuild.
      - name: Pack the cache
        if: steps.cache.outputs.cache-hit != 'true'
        run: |
          sudo tar --create --numeric-owner --file "$RUNNER_TEMP/cache.tar" --directory "$CACHE" \
            --exclude=./{lab,base,images,bundles,compiled,compiled-tests} .
