# Tests and packs a tag that "npm run release -- VERSION" has made. It publishes only if "publish" is chosen.
# npm trusts this workflow by its file name, so do not rename it.
name: release

on:
  workflow_dispatch:
    inputs:
      publish:
        description: Publish the package, the release on GitHub, the image and the chart
        type: boolean
        default: false

permissions: {}
concurrency: release

jobs:
  test:
    uses: ./.github/workflows/pull-request.yml
    permissions:
      contents: read

  long:
    uses: ./.github/workflows/long-tests.yml
    permissions:
      contents: read

  binary:
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 15
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      # The executable contains this Node.js, so keep it at a supported release.
      - uses: actions/setup-node@v5
        with: { node-version: 26, check-latest: true, package-manager-cache: false }
      - run: npm run build:binary
      - run: OVNHA_BINARY=$(echo "$PWD"/release/ovnha-linux-*) npm run test:long -- cli/test/binary
      - uses: actions/upload-artifact@v7
        with:
          name: binary-${{ matrix.runner }}
          path: release/

  release:
    needs: [test, long, binary]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-node@v5
        with: { node-version: 26, package-manager-cache: false }
      - run: npm run release
      - uses: actions/download-artifact@v7
        with: { pattern: "binary-*", merge-multiple: true, path: release/ }
      - run: sha256sum ovnha-linux-x64 ovnha-linux-arm64 >>SHA256SUMS
        working-directory: release
      - uses: actions/upload-artifact@v7
        with: { name: release, path: release/ }

  # A separate job, because the build runs the programs of many packages, which must not be able to publish.
  publish:
    if: ${{ inputs.publish }}
    needs: release
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
      # npm authenticates, and signs the provenance, with the identity of this workflow.
      id-token: write
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      # Trusted publishing needs npm 11.5.1 or later, which current releases of Node.js 26 include.
      - uses: actions/setup-node@v5
        with: { node-version: 26, package-manager-cache: false }
      - uses: actions/download-artifact@v7
        with: { name: release, path: release/ }
      - run: npm run release -- --publish
      - run: gh release create "$GITHUB_REF_NAME" release/* --verify-tag --notes-file release/NOTES.md --prerelease="$IS_PRERELEASE"
        env:
          GH_TOKEN: ${{ github.token }}
          IS_PRERELEASE: ${{ contains(github.ref_name, '-') }}

  # A release that a workflow has created triggers no other workflow.
  containers:
    needs: publish
    uses: ./.github/workflows/containers.yml
    permissions:
      contents: read
      packages: write
