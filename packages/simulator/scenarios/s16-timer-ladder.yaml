version: 1
name: s16-timer-ladder
title: The election timer is doubled step by step under load
reason: >-
  Each doubling commits in one round and causes no election, because the new heartbeat interval is still shorter than the
  old timer. A request to triple the timer is refused, and so is a request sent to a follower.
cluster: { members: 3, timer: 1s }
schedule:
  - { at: 10s, change-timer: leader, to: 3s }
  - { at: 12s, change-timer: leader, to: 2s }
  - { at: 16s, change-timer: leader, to: 4s }
  - { at: 22s, change-timer: leader, to: 8s }
  - { at: 34s, change-timer: leader, to: 16s }
  - { at: 40s, change-timer: m2, to: 20s }
  - { at: 60s, expect: { leader: true, configured: 3 } }
expect: { verdict: [safe], acked-lost: 0, leader: true, configured: 3 }
run: { for: 2m, seeds: 200 }
