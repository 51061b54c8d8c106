# Publishes the image and the Helm chart of a release to GitHub's container registry. The image gets the release's tested ovnha.mjs.
name: containers

on:
  release:
    types: [published]
  workflow_call:

permissions: {}

jobs:
  image:
    strategy:
      matrix:
        include:
          - { runner: ubuntu-24.04, architecture: amd64 }
          - { runner: ubuntu-24.04-arm, architecture: arm64 }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 15
    permissions:
      contents: read
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-node@v5
        with: { node-version: 26, package-manager-cache: false }
      - run: gh release download "$GITHUB_REF_NAME" --pattern ovnha.mjs --dir packages/cli/dist
      - run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
      - run: node scripts/release-containers.mjs image ghcr.io ${{ matrix.architecture }}

  chart:
    needs: image
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-node@v5
        with: { node-version: 26, package-manager-cache: false }
      - run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
      - run: helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
      - run: node scripts/release-containers.mjs chart ghcr.io amd64 arm64
