/** What each example must print. */

/** On its own cluster. */
export const STORIES: Readonly<Record<string, RegExp>> = {
  "follow-leader": /leader member\d, \d of 3 [\s\S]*killing (member\d)[\s\S]*OVN_Northbound: leader (?!\1)member\d/,
  "watch-table": /insert {2}red\n {8}\(killing the leader\)\nupdate {2}blue \(was \{"name":"red"\}\)\ndelete {2}blue/,
  "safe-edit": /10 writers, \d+ attempts, counter = 10/,
  "lock-failover": /tryLock returns undefined[\s\S]*second: holds the lock: true\nsecond: removed the switch under/,
  controller:
    /\+ Logical_Switch web \/ ports vm1[\s\S]*again: no changes\n[\s\S]*- .* vm2 \(is also removed from Port_Group/,
  bridge: /vm1 to bridge br0.*\nvm1: rx_packets 1, rx_bytes 64 \(\+64\)\nvm1: rx_packets 2, rx_bytes 1564 \(\+1500\)/,
  doctor: /OVN_Northbound: ok; 3 of 3 members up[\s\S]*warning peer-down[\s\S]*critical no-quorum/,
  "rolling-restart": /(done: Restart member\d[\s\S]*){3}\d+ writes acknowledged, 0 lost/,
  "plan-restart": /2 s between two restarts: \w+; [\s\S]*shortest wait that works: [\s\S]*\n1\. If /,
  exporter:
    /fault_tolerance\{database="OVN_Northbound"\} 1[\s\S]*killing[\s\S]*fault_tolerance\{database="OVN_Northbound"\} 0[\s\S]*my_tool_up 1/,
  "emergency-runbook": /# Runbook for OVN_Northbound: critical[\s\S]*start member1[\s\S]*cluster\/kick/,
  // The lab has added 1,000 switches with retryWrites, whose keys have a row too.
  backup: /OVN_Northbound: 1001 rows.*\n {2}verification: passed\n.*test: (passed|skipped)[\s\S]*keep 1 and remove 0/,
  "restore-cluster": /lost their disks[\s\S]*\[\d+\/\d+\] [\s\S]*100 of 100 switches/,
  recover: /rebuild .* file on member\d\n100 of 100 switches/,
  keeper: /idle: [\s\S]*acting: .*replace member2\ndone: [\s\S]*100 of 100 switches/,
  "row-history": /insert {2}ada: .*\n.*-green\n.*modify {2}bob: .*\n.*green → .*blue\n.*delete {2}eve: /,
  "best-file":
    /1\. member\d: good; [\s\S]*missing compared with member\d: \d+[\s\S]*converted .* to a standalone database/,
};

/** What `npm start` prints. */
export const START_STORY: RegExp =
  /kill the leader[\s\S]*new leader[\s\S]* 0 lost[\s\S]*lost its quorum[\s\S]*data again[\s\S]*\$ ovnha recover --yes[\s\S]*rebuild[\s\S]*resumed writing[\s\S]* 0 lost/;
