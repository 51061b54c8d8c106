# Tests and packs a tag that "npm run release -- VERSION" has made. It publishes only if "publish" is chosen.
name: release

on:
  workflow_dispatch:
    inputs:
      publish:
        description: Publish to npm and create the release on GitHub
        type: boolean
        default: false

permissions: {}
concurrency: release

jobs:
  test:
    uses: ./.github/workflows/pull-request.yml
    permissions:
      contents: read

  release:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write
      # npm signs the provenance with the identity of this workflow.
      id-token: write
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-node@v5
        with: { node-version: 24, package-manager-cache: false }
      - if: ${{ !inputs.publish }}
        run: npm run release
      - if: ${{ inputs.publish }}
        run: |
          # The setting names the variable, so the token is never written to a file.
          registry="$(npm config get registry)"
          npm config set "${registry#*:}:_authToken=\${NODE_AUTH_TOKEN}"
          npm run release -- --publish
        env:
          # Needed until this workflow is a trusted publisher of all packages.
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
      - uses: actions/upload-artifact@v4
        with: { name: release, path: release/ }
      - if: ${{ inputs.publish }}
        run: gh release create "$GITHUB_REF_NAME" release/* --verify-tag --notes-file release/NOTES.md --prerelease="$IS_PRERELEASE"
        env:
          GH_TOKEN: ${{ github.token }}
          IS_PRERELEASE: ${{ contains(github.ref_name, '-') }}
