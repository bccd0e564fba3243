# SPDX-License-Identifier: Apache-2.0
name: Nightly

on:
  schedule:
    - cron: 17 1 * * *
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long:
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4, 5, 6]
    uses: ./.github/workflows/run.yml
    with:
      name: long-${{ matrix.part }}
      command: ./trijet test --long --part ${{ matrix.part }}/${{ strategy.job-total }}
      minutes: 240

  # Run N starts at seed N million, so every night has new seeds, and repeating a run repeats its seeds.
  seeds:
    uses: ./.github/workflows/run.yml
    with:
      name: seeds
      command: ./trijet sim --seeds 5000 --first-seed ${{ github.run_number }}000000
      minutes: 240

  maven:
    uses: ./.github/workflows/run.yml
    with:
      name: maven
      command: ./mvnw -B -ntp verify
      minutes: 120

  advisories:
    uses: ./.github/workflows/run.yml
    with:
      name: advisories
      command: ./trijet package && package/advisories target/trijet-*-linux-x64.tar.gz
      minutes: 30
