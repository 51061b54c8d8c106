version: 1
name: s26-lying-disk
title: Two disks report unsynced data as synced, and the power fails
reason: Acknowledged writes never reached a majority of the disks, so they are lost.
cluster: { members: 3, timer: 1s }
clients: [{ kind: writer, rate: 20/s, to: any }]
schedule:
  - { at: 0s, lying-disk: m1 }
  - { at: 0s, lying-disk: m2 }
  - { at: 5s, stop: m3, how: kill }
  - { at: 20s, restart: m1, how: powerloss, down: 5s }
  - { at: 20s, restart: m2, how: powerloss, down: 5s }
expect: { verdict: violation, acked-lost: some }
run: { for: 1m, seeds: 100 }
