version: 1
name: s1-consecutive-restarts
title: Three members restarted too fast, one after another
reason: >-
  After the second stop, only one of three servers is running, so the quorum is lost. The logs survive and the cluster
  recovers by itself, but with a delay. Restarted servers refuse to vote for one election timer, and since OVS 3.3, unequal
  terms make half of the election rounds fail.
cluster: { members: 3, timer: 1s }
schedule:
  - { at: 10s, restart: m1, how: kill, down: 6s }
  - { at: 12s, restart: m2, how: kill, down: 6s }
  - { at: 13s, expect: { leader: false } }
  - { at: 14s, restart: m3, how: kill, down: 6s }
  - { at: 60s, expect: { leader: true, configured: 3, connected: all } }
expect: { verdict: outage, acked-lost: 0, leader: true, configured: 3, outage: { at-least: 5s, at-most: 60s } }
run: { for: 3m, seeds: 200 }
