/** Asks the server which rows the operations of a transaction would match; see expectations.ts. */
import { ConflictError } from "../../error/index.ts";
import { pause } from "../../runtime/edge/wait.ts";
import { type Matches, matchesIn, survey } from "../expectations.ts";
import type { LaidOperation } from "../layout.ts";
import { withoutKeyRow } from "../sequence/place.ts";
import type { Call } from "./call.ts";
import { sendAborting } from "./request.ts";

const PAUSE_MS_MAX = 500;

/** `attempt` is above 1 if the rows have changed after an earlier answer. */
export async function findMatches(call: Call, operations: readonly LaidOperation[], attempt: number): Promise<Matches> {
  const { clock, keyPlace } = call.host;
  if (attempt > 2)
    await pause(clock, Math.min(PAUSE_MS_MAX, 2 ** attempt) * (clock.seed() / 2 ** 32), call.options.signal);
  if (attempt > 1 && call.isTooLate) {
    const details = "other writers changed the rows that expect counts on every attempt, so nothing was committed";
    throw new ConflictError(attempt - 1, `${details}; raise timeoutMs`);
  }
  const asked = survey(operations);
  const sent = asked.map(({ json }) => withoutKeyRow(keyPlace(), json));
  return matchesIn(asked, await sendAborting(call, [...sent, { op: "abort" }]));
}
