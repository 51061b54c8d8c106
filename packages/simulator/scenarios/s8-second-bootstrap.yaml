version: 1
name: s8-second-bootstrap
title: The first server is wiped while there is no leader, causing split brain
reason: >-
  The start script finds no leader and bootstraps a new cluster with a different cluster ID. Both clusters accept writes,
  and they never merge.
cluster: { members: 3, timer: 1s }
schedule:
  - { at: 10s, stop: m2, how: kill }
  - { at: 10s, stop: m3, how: kill }
  - { at: 15s, restart: m1, how: kill, down: 2s, wipe: all, boot: kube-ovn }
  - { at: 30s, start: m2, boot: same-disk }
  - { at: 30s, start: m3, boot: same-disk }
  - { at: 60s, expect: { clusters: 2 } }
expect: { verdict: violation, clusters: 2 }
run: { for: 2m, seeds: 100 }
