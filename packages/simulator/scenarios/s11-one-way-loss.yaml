version: 1
name: s11-one-way-loss
title: The leader can send but not receive
reason: >-
  TCP needs both directions, so the leader's messages stall after one retransmission. The followers elect a new leader. The
  old leader steps down within two election timeouts, without acknowledging any unreplicated write.
cluster: { members: 3, timer: 1s }
schedule:
  - { at: 10s, cut: [m2, m1], one-way: true, for: 30s }
  - { at: 10s, cut: [m3, m1], one-way: true, for: 30s }
  - { at: 30s, expect: { leader: true } }
expect: { verdict: [brief, outage], acked-lost: 0, leader: true, configured: 3, outage: { at-most: 20s } }
run: { for: 2m, seeds: 200 }
