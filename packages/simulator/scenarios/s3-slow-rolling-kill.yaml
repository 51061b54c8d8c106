version: 1
name: s3-slow-rolling-kill
title: A rolling restart in which each server is killed
reason: A killed leader cannot transfer leadership, so one failover of about 1.2 election timers follows.
cluster: { members: 3, timer: 1s }
schedule:
  - { when: healthy, after: 5s, restart: m2, how: kill, down: 6s }
  - { when: healthy, after: 5s, restart: m3, how: kill, down: 6s }
  - { when: healthy, after: 5s, restart: m1, how: kill, down: 6s }
expect: { verdict: [safe, brief, outage], acked-lost: 0, leader: true, configured: 3, outage: { at-most: 6s } }
run: { for: 3m, seeds: 200 }
