version: 1
name: s24-disk-full
title: The leader's disk is full
reason: >-
  The leader fails and closes its connections, and the followers elect a new leader. The failed member recovers once it has
  free space and is restarted.
cluster: { members: 3, timer: 1s }
schedule:
  - { at: 10s, fill-disk: leader, for: 20s }
  - { at: 25s, expect: { leader: true, configured: 3 } }
  - { at: 40s, restart: m1, how: kill, down: 1s }
expect: { verdict: [brief, outage], acked-lost: 0, leader: true, configured: 3, outage: { at-most: 20s } }
run: { for: 2m, seeds: 200 }
