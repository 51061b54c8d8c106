version: 1
name: s21-two-databases
title: Northbound and Southbound on the same three hosts, restarted too fast
reason: >-
  Both databases lose their quorum when the second host stops, and they recover independently. OVN is unavailable while
  either database is down, so the longer election timer determines the outage.
cluster: { members: 3 }
groups:
  - { name: nb, timer: 1s, rate: 2/s }
  - { name: sb, timer: 5s, rate: 10/s, snapshot: 4s }
schedule:
  - { at: 10s, restart: m1, how: kill, down: 20s }
  - { at: 18s, restart: m2, how: kill, down: 20s }
  - { at: 24s, expect: { leader: false } }
  - { at: 26s, restart: m3, how: kill, down: 20s }
  - { at: 180s, expect: { leader: true, configured: 3, connected: all } }
expect: { verdict: outage, acked-lost: 0, leader: true, configured: 3, outage: { at-least: 12s, at-most: 4m } }
run: { for: 5m, seeds: 200 }
