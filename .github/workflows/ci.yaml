name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        # The tiers of .ci/run, and those for which a single machine has no time.
        include:
          - name: unit
            tiers: check fast activities temporal node-scripts runbooks
          - name: integration
            tiers: installed crashes worker integrations generated
          - name: openshift
            tiers: e2e-openshift e2e-restore
          - name: kubeadm
            tiers: smoke tutorial e2e-kubeadm
    uses: ./.github/workflows/test.yaml
    with:
      arguments: ${{ matrix.tiers }}
      cache: ${{ matrix.name }}
