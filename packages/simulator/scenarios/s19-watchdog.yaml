version: 1
name: s19-watchdog
title: Three fast restarts with Kube-OVN's probes and a 5 s election timer
reason: >-
  A probe restarts a server that has been a candidate for 150 s. If the cluster has not recovered by then, each restart
  delays recovery further. Since OVS 3.3, elections after such restarts can take several rounds.
cluster: { members: 3, timer: 5s, watchdog: kube-ovn }
schedule:
  - { at: 20s, restart: m1, how: kill, down: 20s, boot: kube-ovn }
  - { at: 28s, restart: m2, how: kill, down: 20s, boot: kube-ovn }
  - { at: 36s, restart: m3, how: kill, down: 20s, boot: kube-ovn }
expect: { verdict: outage, acked-lost: 0, leader: true, configured: 3, clusters: 1 }
run: { for: 10m, seeds: 200 }
