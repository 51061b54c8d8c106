version: 1
name: s2-slow-rolling
title: A rolling restart in which each server exits gracefully
reason: >-
  Each restart waits until the cluster is healthy, so two of three servers are always running. The leader transfers
  leadership before it exits.
cluster: { members: 3, timer: 1s }
schedule:
  - { when: healthy, after: 5s, restart: m2, how: exit, down: 6s }
  - { when: healthy, after: 5s, restart: m3, how: exit, down: 6s }
  - { when: healthy, after: 5s, restart: m1, how: exit, down: 6s }
expect: { verdict: [safe, brief], acked-lost: 0, leader: true, configured: 3, outage: { at-most: 3s } }
run: { for: 3m, seeds: 200 }
