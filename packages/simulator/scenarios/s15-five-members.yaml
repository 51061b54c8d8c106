version: 1
name: s15-five-members
title: A five-member cluster loses two members, then a third
reason: >-
  The quorum is three of five. The first two failures cause one failover. After the third, writes stop until a member
  returns.
cluster: { members: 5, timer: 1s }
schedule:
  - { at: 10s, stop: m1, how: kill }
  - { at: 15s, stop: m2, how: kill }
  - { at: 25s, expect: { leader: true, configured: 5 } }
  - { at: 30s, stop: leader, how: kill }
  - { at: 45s, expect: { leader: false } }
  - { at: 50s, start: m1, boot: same-disk }
  - { at: 85s, expect: { leader: true, configured: 5 } }
expect: { verdict: outage, acked-lost: 0, leader: true, configured: 5, outage: { at-least: 19s, at-most: 80s } }
run: { for: 2m, seeds: 200 }
