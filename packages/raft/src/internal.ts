/** What only the other packages of ovnha need. Users cannot import it. */
export { addressFault } from "./codec/address.ts";
export { entryRecord } from "./log/record.ts";
export { syncedIndexNeeded, termOf } from "./message/message.ts";
export { hash32, hashBits } from "./node/chance.ts";
export { probeIntervalMs } from "./node/node.ts";
export { BEHAVIOUR_NAMES, type BehaviourName, DEFAULT_VERSION } from "./node/profile.ts";
export { ELECTION_TIMER_DEFAULT_MS, ELECTION_TIMER_MAX_MS, ELECTION_TIMER_MIN_MS } from "./node/timers.ts";
export { ZERO_UUID } from "./node/values.ts";
export { isOnlyMember, majority } from "./replication/quorum.ts";
