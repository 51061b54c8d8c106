# Tests and checks each pull request against real servers. The release workflow calls it too.
# long-tests.yml runs the labs and the long tests.
name: pull request

on: [pull_request, workflow_call]

permissions: {}
concurrency:
  group: pull-request-${{ github.ref }}
  cancel-in-progress: true

env:
  # Property tests draw the same cases in every run.
  OVNHA_SEED: 1
  # A test that needs Open vSwitch fails instead of being skipped.
  OVNHA_REQUIRE_OVS: 1

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        command:
          - npm test && npm run test:integration
          - npm run check
    # Debian 12 has the same Open vSwitch as .ci/run. Some tests create network namespaces and mount file systems.
    container:
      image: node:26-bookworm
      options: --init --privileged
      # ovnha does not trust a database on overlayfs or tmpfs, so the temporary directories are volumes.
      volumes: [/tmp, /var/tmp]
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      # The checkout belongs to the runner's user, and git refuses a repository of another user.
      - run: chown -R root .
      - run: .ci/install-packages
      - run: ${{ matrix.command }}
