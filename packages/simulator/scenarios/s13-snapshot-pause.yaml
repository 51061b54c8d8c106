version: 1
name: s13-snapshot-pause
title: A leader compacts a large database
reason: >-
  Since OVS 2.16, the leader transfers leadership first and writes the snapshot as a follower. In earlier versions,
  compaction blocks all writes.
cluster: { members: 3, timer: 1s }
models: { snapshot: 10s }
schedule:
  - { at: 10s, compact: leader }
expect: { verdict: [safe, brief], acked-lost: 0, leader: true, configured: 3, outage: { at-most: 3s } }
run: { for: 1m, seeds: 200 }
