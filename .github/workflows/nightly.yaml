name: Nightly

on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  lab:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]
    uses: ./.github/workflows/test.yaml
    with:
      arguments: e2e-kubeadm lab lab-self campaigns --shard ${{ matrix.shard }}/12
      cache: lab
      timeout-minutes: 360

  vm:
    uses: ./.github/workflows/test.yaml
    with:
      arguments: vm
      cache: vm
      timeout-minutes: 180

  cluster:
    uses: ./.github/workflows/test.yaml
    with:
      arguments: cluster
      cache: cluster

  robustness:
    uses: ./.github/workflows/test.yaml
    with:
      script: test:robustness
      arguments: --rounds 25
      cache: lab
      timeout-minutes: 350
