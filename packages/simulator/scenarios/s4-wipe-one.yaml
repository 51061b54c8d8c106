version: 1
name: s4-wipe-one
title: One disk is wiped, and its server rejoins under a new server ID
reason: >-
  The old server ID stays in the Raft configuration. The quorum is now three of four with three servers running, so the next
  failure stops all writes.
cluster: { members: 3, timer: 1s }
schedule:
  - { at: 10s, restart: m3, how: kill, down: 500ms, wipe: all, boot: join }
  - { at: 20s, expect: { leader: true, configured: 4, connected: m3 } }
  - { at: 30s, restart: m2, how: kill, down: 20s }
  - { at: 45s, expect: { leader: false } }
  - { at: 80s, expect: { leader: true, configured: 4 } }
expect: { verdict: outage, acked-lost: 0, leader: true, configured: 4, ghosts: 1, outage: { at-least: 15s, at-most: 50s } }
run: { for: 2m, seeds: 200 }
