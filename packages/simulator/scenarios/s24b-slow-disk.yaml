version: 1
name: s24b-slow-disk
title: One member's disk takes half a second to sync
reason: >-
  A commit needs only two of three disks, so writes continue at the speed of the faster two. This is also true if the leader
  has the slow disk.
cluster: { members: 3, timer: 1s }
schedule:
  - { at: 10s, slow-disk: m3, fsync: { dist: lognormal, p50: 500ms, p99: 900ms }, for: 20s }
  - { at: 50s, slow-disk: leader, fsync: { dist: lognormal, p50: 500ms, p99: 900ms }, for: 20s }
  - { at: 60s, expect: { leader: true, configured: 3 } }
expect: { verdict: [safe, brief], acked-lost: 0, leader: true, configured: 3, outage: { at-most: 4s } }
run: { for: 2m, seeds: 200 }
