/** What `heal` adds to the preconditions of the actions that it allows. */
import { discardOf } from "../../steps/decision.ts";
import { mayDiscard } from "../limits.ts";
import { aboutMembers, type Precondition } from "./precondition.ts";

export const nothingDiscarded: Precondition = {
  code: "nothing-discarded",
  rule: "If only `heal` allows the action, it sets no rows aside that clients have written to a second cluster. That needs `contain`, or the action's own entry in `keeper.may`.",
  violations({ site }, { action, decisions }) {
    if (mayDiscard(site, action)) return [];
    const withRows = decisions.flatMap((decision) => {
      const { servers, empty, superseded } = discardOf(decision);
      return servers.filter((server) => !empty.includes(server) && !superseded.includes(server));
    });
    return aboutMembers(
      withRows,
      (names) =>
        `clients have written to a second cluster on ${names}, and keeper.may does not allow the keeper to set those rows aside`,
    );
  },
};
