version: 1
name: s6-wipe-rolling-kick
title: Every disk is wiped in turn, and each old server ID is removed
reason: Removing the old server ID after each rejoin keeps the quorum at two of three. Nothing is lost.
cluster: { members: 3, timer: 1s }
schedule:
  - { when: healthy, after: 5s, restart: m3, how: kill, down: 500ms, wipe: all, boot: join, kick: true }
  - { when: healthy, after: 5s, restart: m2, how: kill, down: 500ms, wipe: all, boot: join, kick: true }
  - { when: healthy, after: 5s, restart: m1, how: kill, down: 5s, wipe: all, boot: join, kick: true }
  - { at: 90s, expect: { leader: true, configured: 3, connected: all } }
expect: { verdict: [brief, outage], acked-lost: 0, leader: true, configured: 3, ghosts: 0, outage: { at-most: 10s } }
run: { for: 3m, seeds: 200 }
