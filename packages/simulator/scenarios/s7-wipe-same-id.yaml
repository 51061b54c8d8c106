version: 1
name: s7-wipe-same-id
title: A wiped server reuses its server ID while the only other copy is down
reason: >-
  m2 acknowledged the latest writes, but returns with an empty disk and its old server ID. m3, which missed those writes,
  wins the election with m2's vote, so the writes are lost. m1 still has them, and fails to start again ("attempts to
  truncate log").
cluster: { members: 3, timer: 1s }
clients: [{ kind: writer, rate: 10/s, to: any }]
schedule:
  - { at: 10s, stop: m3, how: kill }
  - { at: 20s, stop: m1, how: kill }
  - { at: 20.1s, stop: m2, how: kill }
  - { at: 20.2s, wipe: m2, what: db-only }
  - { at: 21s, start: m3, boot: same-disk }
  - { at: 21s, start: m2, boot: join-same-sid }
  - { at: 40s, start: m1, boot: same-disk }
  - { at: 50s, restart: m1, how: kill, down: 2s }
expect: { verdict: violation, acked-lost: some }
run: { for: 90s, seeds: 100 }
