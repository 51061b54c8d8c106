version: 1
name: s20-mixed-versions
title: A rolling upgrade from OVS 3.1.0 to 3.7.1 with failovers in between
reason: >-
  OVS before 3.3 rejects pre-votes from newer versions. If the leader fails while the older member is lagging, neither
  remaining member can win the election. Here, each step waits for a healthy cluster. Upgrade the leader last, after all
  members have caught up.
cluster: { members: 3, timer: 1s, profile: "3.1.0" }
schedule:
  - { when: healthy, after: 5s, upgrade: m3, profile: "3.7.1", down: 3s }
  - { when: healthy, after: 5s, restart: leader, how: kill, down: 3s }
  - { when: healthy, after: 5s, upgrade: m2, profile: "3.7.1", down: 3s }
  - { when: healthy, after: 5s, restart: leader, how: kill, down: 3s }
  - { when: healthy, after: 5s, upgrade: m1, profile: "3.7.1", down: 3s }
expect: { verdict: [brief, outage], acked-lost: 0, leader: true, configured: 3, outage: { at-most: 60s } }
run: { for: 5m, seeds: 200 }
