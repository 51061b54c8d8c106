version: 1
name: s25-swizzle
title: Members are repeatedly isolated and reconnected in a different order
reason: No Raft guarantee is violated, and the cluster has a leader after the last link is restored.
cluster: { members: 5, timer: 1s }
schedule:
  - { at: 10s, swizzle: all, every: 2s }
  - { at: 40s, swizzle: all, every: 500ms }
  - { at: 60s, swizzle: all, every: 5s }
  - { at: 175s, expect: { leader: true, configured: 5 } }
expect: { verdict: [safe, brief, outage], acked-lost: 0, leader: true, configured: 5 }
run: { for: 3m, seeds: 200 }
