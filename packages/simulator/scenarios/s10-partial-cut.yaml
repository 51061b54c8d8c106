version: 1
name: s10-partial-cut
title: The link between the leader and one follower is cut
reason: >-
  The leader and the other follower keep the quorum. The disconnected follower keeps starting elections. With pre-vote, its
  term stays the same. Before OVS 3.3 its term rises, which forces one election when the link is restored.
cluster: { members: 3, timer: 1s }
schedule:
  - { at: 10s, cut: [m1, m2], for: 30s }
  - { at: 35s, expect: { leader: true, configured: 3 } }
expect: { verdict: [safe, brief], acked-lost: 0, leader: true, configured: 3 }
run: { for: 2m, seeds: 200 }
