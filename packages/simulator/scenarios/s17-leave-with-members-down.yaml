version: 1
name: s17-leave-with-members-down
title: A member leaves while two of five are down
reason: >-
  The four remaining members need a quorum of three, but only two are running. The leave stalls until a member returns.
  Since OVS 3.6, it then completes.
cluster: { members: 5, timer: 1s }
schedule:
  - { at: 10s, stop: m4, how: kill }
  - { at: 10s, stop: m5, how: kill }
  - { at: 20s, leave: m3 }
  - { at: 60s, start: m4, boot: same-disk }
  - { at: 90s, expect: { leader: true, configured: 4 } }
expect: { verdict: [brief, outage], acked-lost: 0, leader: true, configured: 4 }
run: { for: 3m, seeds: 200 }
