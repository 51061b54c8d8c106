/** Texts that a reader could paste. */
export const MARKUP = '<img src=x onerror="window.isHit=true"></script><b id=planted>';

/** The leader of three running servers, with a fourth id that has been silent for an hour. */
export const STATUS_WITH_GHOST = `aaaa
Name: OVN_Northbound
Cluster ID: d8b5 (d8b5a1d6-0000-4000-8000-000000000000)
Server ID: aaaa (aaaa0000-0000-4000-8000-000000000000)
Address: tcp:10.0.0.1:6643
Status: cluster member
Role: leader
Term: 7
Leader: self
Vote: self

Election timer: 5000
Log: [2, 30]
Entries not yet committed: 0
Entries not yet applied: 0
Connections: ->bbbb <-bbbb ->dddd <-dddd
Disconnections: 0
Servers:
    aaaa (aaaa at tcp:10.0.0.1:6643) (self) next_index=2 match_index=29
    bbbb (bbbb at tcp:10.0.0.2:6643) next_index=30 match_index=29 last msg 120 ms ago
    cccc (cccc at tcp:10.0.0.3:6643) next_index=12 match_index=11 last msg 3600000 ms ago
    dddd (dddd at tcp:10.0.0.3:6643) next_index=30 match_index=29 last msg 120 ms ago
`;

/** Two of three real servers. The third has been down for 20 s, and its disk is intact. */
export const STATUS_ONE_DOWN = `a144
Name: OVN_Northbound
Cluster ID: fb5e (fb5e220f-d520-4a5d-a30f-6b133c2a307b)
Server ID: a144 (a1441fa0-9cf4-48d1-bf37-d070c8a50e38)
Address: tcp:127.0.0.1:21001
Status: cluster member
Role: leader
Term: 2
Leader: self
Vote: self

Last Election won: 24311 ms ago
Election timer: 2000
Log: [2, 10]
Entries not yet committed: 0
Entries not yet applied: 0
Connections: <-52b7 (->0996) ->52b7
Disconnections: 1
Servers:
    a144 (a144 at tcp:127.0.0.1:21001) (self) next_index=3 match_index=9
    0996 (0996 at tcp:127.0.0.1:21003) next_index=10 match_index=8 last msg 20782 ms ago
    52b7 (52b7 at tcp:127.0.0.1:21002) next_index=10 match_index=9 last msg 604 ms ago

52b7
Name: OVN_Northbound
Cluster ID: fb5e (fb5e220f-d520-4a5d-a30f-6b133c2a307b)
Server ID: 52b7 (52b7bb75-47a9-4d64-822f-49aa3b10a9c8)
Address: tcp:127.0.0.1:21002
Status: cluster member
Role: follower
Term: 2
Leader: a144
Vote: unknown

Election timer: 2000
Log: [2, 10]
Entries not yet committed: 0
Entries not yet applied: 0
Connections: ->0000 (->0996) <-a144
Disconnections: 1
Servers:
    a144 (a144 at tcp:127.0.0.1:21001) last msg 624 ms ago
    0996 (0996 at tcp:127.0.0.1:21003) last msg 22569 ms ago
    52b7 (52b7 at tcp:127.0.0.1:21002) (self)
`;
