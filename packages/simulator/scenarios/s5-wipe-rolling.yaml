version: 1
name: s5-wipe-rolling
title: Every disk is wiped on boot, one server after another
reason: >-
  Each server rejoins under a new server ID, and its old ID still counts toward the quorum. After two restarts, five servers
  are configured and three are running. The third restart loses the quorum permanently, even with all three machines up. The
  data is still on disk.
cluster: { members: 3, timer: 1s }
schedule:
  - { when: healthy, after: 5s, restart: m3, how: kill, down: 500ms, wipe: all, boot: join }
  - { when: m3.joined, after: 5s, restart: m2, how: kill, down: 500ms, wipe: all, boot: join }
  - { when: m2.joined, after: 5s, restart: m1, how: kill, down: 500ms, wipe: all, boot: join }
  - { at: 45s, expect: { leader: false } }
expect: { verdict: permanent, acked-lost: 0, leader: false }
run: { for: 2m, seeds: 200 }
