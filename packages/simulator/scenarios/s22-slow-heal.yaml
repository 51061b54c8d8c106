version: 1
name: s22-slow-heal
title: The member with the newest log returns to a lone candidate
reason: >-
  Since OVS 3.3, the returning member's pre-vote carries a higher term, which makes the other member step down and refuse
  the real vote. Half of the rounds fail, so recovery takes 3 election timers plus 1.5 s on average. OVS 3.1 is not
  affected.
cluster: { members: 3, timer: 1s }
schedule:
  - { at: 10s, stop: m1, how: kill }
  - { at: 20s, stop: leader, how: kill }
  - { at: 20s, stop: m2, how: kill }
  - { at: 20s, stop: m3, how: kill }
  - { at: 25s, start: m3, boot: same-disk }
  - { at: 35s, start: m2, boot: same-disk }
  - { at: 80s, expect: { leader: true, configured: 3 } }
expect: { verdict: outage, acked-lost: 0, leader: true, configured: 3, outage: { at-least: 15s, at-most: 80s } }
run: { for: 2m, seeds: 200 }
