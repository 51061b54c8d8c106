version: 1
name: s9-address-change
title: All three servers come back at new addresses with their old files
reason: >-
  The database files contain the old addresses, so no server can connect to one that has moved. As long as one server keeps
  its address, the others connect to it. After all three have moved, no connection is possible.
cluster: { members: 3, timer: 1s }
schedule:
  - { at: 10s, move-address: m2 }
  - { at: 10s, restart: m2, how: kill, down: 2s }
  - { at: 30s, move-address: m3 }
  - { at: 30s, restart: m3, how: kill, down: 2s }
  - { at: 60s, expect: { leader: true, configured: 3 } }
  - { at: 70s, move-address: m1 }
  - { at: 70s, restart: m1, how: kill, down: 2s }
  - { at: 160s, expect: { leader: false } }
expect: { acked-lost: 0, leader: false, configured: 3 }
run: { for: 3m, seeds: 100 }
