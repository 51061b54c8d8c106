version: 1
name: s1b-consecutive-exits
title: Three fast restarts with graceful exits and a 5 s election timer
reason: A graceful exit avoids only the first failover. A longer election timer makes every recovery step slower.
cluster: { members: 3, timer: 5s }
schedule:
  - { at: 20s, restart: m1, how: exit, down: 20s }
  - { at: 28s, restart: m2, how: exit, down: 20s }
  - { at: 36s, restart: m3, how: exit, down: 20s }
  - { at: 150s, expect: { leader: true, configured: 3 } }
expect: { verdict: outage, acked-lost: 0, leader: true, configured: 3, outage: { at-least: 12s, at-most: 4m } }
run: { for: 6m, seeds: 200 }
