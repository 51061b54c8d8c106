# Runs all long tests, lab trials and fault combinations once a week. The release workflow calls it too.
name: long tests

on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:
  workflow_call:

permissions: {}

env:
  # Each scheduled run draws new cases for the property tests. A release uses the same cases as .ci/run.
  OVNHA_SEED: ${{ github.event_name == 'schedule' && github.run_number || 1 }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        options:
          - --essential
          - --shard 1/8
          - --shard 2/8
          - --shard 3/8
          - --shard 4/8
          - --shard 5/8
          - --shard 6/8
          - --shard 7/8
          - --shard 8/8
    # The labs create namespaces, cgroups and loop devices.
    container:
      image: node:26-bookworm
      options: --init --privileged --cgroupns=host
      # ovnha does not trust a database on overlayfs or tmpfs, so the temporary directories are volumes.
      volumes: ["/dev:/dev", /tmp, /var/tmp]
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: mamba-org/setup-micromamba@v3
        with: { init-shell: none }
      # The checkout belongs to the runner's user, and git refuses a repository of another user.
      - run: chown -R root .
      - run: .ci/long ${{ matrix.options }}
