/** Looks at the files that an undo would bring back, before it stops a cluster that works. */
import { PlanError } from "../../plan/error.ts";
import { placeOfAction } from "../../plan/places.ts";
import type { Plan } from "../../plan/plan.ts";
import { NOTHING_OLD } from "../../planners/recover/take-back.ts";
import type { Places } from "../../survey/edge/places.ts";

/** @throws PlanError `REFUSED` if a member's old files cannot be reached, or if a rebuild had none. */
export async function checkOldFiles({ kind, steps, storedSha256 }: Plan, places: Places): Promise<void> {
  // A translated plan has one step for each file, and does not say whether the members had files.
  const isTranslated = storedSha256 !== undefined;
  const undos = steps
    .filter(({ id }) => (isTranslated ? id.startsWith("move.") : id === "move"))
    .flatMap(({ undo }) => (undo.kind === "actions" ? [undo] : []));
  if (undos.length === 0) return;
  const moves = undos.flatMap(({ actions }) => actions).filter((action) => action.kind === "move");
  const found = await Promise.all(
    moves.map(async (move) => {
      const host = places.host(move.at);
      try {
        // This asks with the rights that the undo will use.
        await host.files(placeOfAction(move), [["writable", move.from]]);
        return await host.find(move.from);
      } catch (cause) {
        throw new PlanError(
          "REFUSED",
          `cannot access the old database files on ${move.at}: ${(cause as Error).message}`,
          {
            cause,
            remedy: `make ${move.at} reachable, then try again. No server was stopped`,
          },
        );
      }
    }),
  );
  if ((kind === "recovery" || isTranslated) && found.every((file) => file === undefined))
    throw new PlanError("REFUSED", NOTHING_OLD.text, { remedy: NOTHING_OLD.remedy });
}
