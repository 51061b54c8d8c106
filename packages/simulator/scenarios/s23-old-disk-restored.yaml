version: 1
name: s23-old-disk-restored
title: A member's disk is restored from an old image
reason: >-
  The restored member, m2, no longer has writes that it acknowledged. It forms a quorum with the outdated m3, so those
  writes are lost. m1 still has the writes, and fails to start again.
cluster: { members: 3, timer: 1s }
schedule:
  - { at: 10s, stop: m3, how: kill }
  - { at: 20s, stop: m1, how: kill }
  - { at: 20.1s, rollback: m2, to: 9s }
  - { at: 22s, start: m2, boot: same-disk }
  - { at: 22s, start: m3, boot: same-disk }
  - { at: 40s, start: m1, boot: same-disk }
  - { at: 50s, restart: m1, how: kill, down: 2s }
expect: { verdict: violation, acked-lost: some }
run: { for: 2m, seeds: 100 }
