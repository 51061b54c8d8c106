version: 1
name: s14-two-members
title: A two-member cluster loses one member
reason: The quorum is two of two. Writes stop immediately, and resume when the stopped member returns.
cluster: { members: 2, timer: 1s }
schedule:
  - { at: 10s, restart: m2, how: kill, down: 20s }
  - { at: 25s, expect: { leader: false } }
expect: { verdict: outage, acked-lost: 0, leader: true, configured: 2, outage: { at-least: 19s, at-most: 60s } }
run: { for: 2m, seeds: 200 }
