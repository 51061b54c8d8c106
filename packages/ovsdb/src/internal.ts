/** What only the other packages of ovnha need. Users cannot import it. */
export { hasHostName, mayBeSeveralServers } from "./connection/host-name.ts";
export type { SelectionOf } from "./replica/typed-replica.ts";
export { sameSchema } from "./schema/same-schema.ts";
export { atomText } from "./value/atom-text.ts";
export { argumentError, checkTransactionOptions } from "./safety.ts";
export { isContinuityCheck } from "./session/continuity.ts";
export { isKeyPreparation } from "./transaction/sequence/operations.ts";
export { OutOfLimitsError } from "./error/local.ts";
