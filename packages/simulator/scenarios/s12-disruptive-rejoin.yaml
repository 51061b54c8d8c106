version: 1
name: s12-disruptive-rejoin
title: A follower's Raft traffic is blocked for ten seconds
reason: >-
  With pre-vote, the cluster is unaffected. Before OVS 3.3, the follower returns with a higher term and forces one election.
cluster: { members: 3, timer: 1s }
schedule:
  - { at: 10s, mute: m3, for: 10s }
expect: { verdict: [safe], acked-lost: 0, leader: true, configured: 3 }
run: { for: 1m, seeds: 200 }
