version: 1
name: s21b-two-databases-gated
title: A rolling restart that waits until both databases are healthy
reason: >-
  Each restart waits until both databases are healthy, so neither loses its quorum. A graceful exit also avoids a failover
  for each leader on the host.
cluster: { members: 3 }
groups:
  - { name: nb, timer: 1s }
  - { name: sb, timer: 5s }
schedule:
  - { when: healthy, after: 5s, restart: m2, how: exit, down: 10s }
  - { when: healthy, after: 5s, restart: m3, how: exit, down: 10s }
  - { when: healthy, after: 5s, restart: m1, how: exit, down: 10s }
expect: { verdict: [safe, brief], acked-lost: 0, leader: true, configured: 3, outage: { at-most: 6s } }
run: { for: 5m, seeds: 200 }
