/**
 * Lets the disk guard admit a plan's new database files, without ever turning it off.
 *
 * The guard blocks a start without a database file only while the member's identity file lists that database. It also blocks a
 * file with other IDs than the saved ones. So a plan never takes the identity file away from a member that lacks a database file.
 * It removes only the IDs, in one rename, and its undo brings them back in one rename.
 *
 * For example, m1 is wiped, and the keeper is killed just before it installs m1's new file. m1 reboots. Its identity still lists
 * the database, so the server stays down instead of bootstrapping an empty cluster. The resumed plan installs the file, which the
 * guard admits because it has no IDs to compare.
 *
 * `liftSteps` has the only exception: the plan's own start needs a guard that accepts a missing file.
 */
import { DATABASE_KEYS, type DatabaseKey, type SiteMember } from "@ovnha/cluster/internal/core";
import { type Action, type Step, step, type Undo } from "../plan/step.ts";
import { hostFacts, stoppedWith } from "../survey/facts.ts";
import { type PlanContext, run, type Target } from "./context.ts";

/**
 * Arguments: the identity file, the name for its old content, and the database model that the guard should expect from now on.
 * The databases may be on another disk, so a full one must not stop a repair: the file is then overwritten. The guard treats a
 * partly written identity like one that lists both databases.
 */
const FORGET = [
  '[ -e "$1" ] || exit 0',
  `text=$(sed -E -e 's/"(cid|sid|address|term|lastIndex)": *("[^"]*"|[0-9]+),//g' -e "s/\\"clustered\\"/\\"$3\\"/g" "$1") || exit`,
  'umask 027; set -C; new="$1.$$.tmp"',
  '{ ln "$1" "$2" 2>/dev/null || [ -e "$2" ]; } && printf %s "$text" >"$new" && sync "$new" && mv -f "$new" "$1" && exit',
  'rm -f "$new"; [ ! "$1" -ef "$2" ] || rm "$2"; [ ! -L "$1" ] && printf %s "$text" >|"$1"',
].join("; ");

/** Arguments: the identity file, and the name of its old content. Members on one host can share both, and run this at once. */
const BRING_BACK = 'if [ "$1" -ef "$2" ]; then rm -f "$2"; else mv -f "$2" "$1" 2>/dev/null || [ ! -e "$2" ]; fi';

/** Arguments: the identity file, the name for its old content, and a database file that the guard would miss. */
const LIFT = '[ -e "$3" ] || [ -e "$2" ] || mv "$1" "$2" || [ ! -e "$1" ]';

/** `ovn-check-dirs` is the name that the unit had in the first release. */
const IF_ONE_UNIT =
  'enabled() { systemctl --quiet is-enabled "$1.service" 2>/dev/null; }; ' +
  "enabled ovnha-check-dirs || enabled ovn-check-dirs || exit 0";

/** A member that has an identity file. */
interface Guarded {
  readonly member: SiteMember;
  readonly identity: string;
  /** Where a step keeps the file's old content. */
  readonly kept: string;
}

export interface ForgetOptions {
  /** One plan can rebuild a database and let a member join the other. Each of the two keeps the old identity under its own name. */
  readonly suffix?: string;
  /** The next file may be a standalone database. The guard admits a clustered file in its place too, with a warning. */
  readonly mayBeStandalone?: boolean;
}

/** Removes the saved IDs of both databases. It must follow the move of the old files, or the guard could save their IDs again. */
export function forgetSteps(
  context: PlanContext,
  members: readonly SiteMember[],
  { suffix = "", mayBeStandalone = false }: ForgetOptions = {},
): Step[] {
  const guarded = guardedOf(context, members, `before-${context.id}${suffix}`);
  if (guarded.length === 0) return [];
  return [
    step({
      id: "forget",
      phase: "move away",
      isDestructive: true,
      title: `Reset the disk guard's saved server IDs on ${namesOf(guarded)} (it still blocks a start without a database file)`,
      do: guarded.map((one) => script(one, FORGET, mayBeStandalone ? "standalone" : "clustered")),
      undo: bringBack("Restore the disk guard's saved server IDs", guarded),
    }),
  ];
}

/**
 * Turns the guard off until its next run, on members that the plan starts although they lack a file. It must follow the
 * installation of all new files, so that a reboot does no more than the plan's next step. There are three such cases:
 *
 * - The start script is meant to create the files of `left`.
 * - A lost database is not among the `changed` ones, and both servers start together.
 * - The same, but one guard unit checks both servers, and would block the repaired one too.
 */
export function liftSteps(
  context: PlanContext,
  members: readonly SiteMember[],
  changed: readonly DatabaseKey[],
  { left = [], suffix = "" }: { readonly left?: readonly Target[]; readonly suffix?: string } = {},
): Step[] {
  const { profile } = context.site;
  const startsBoth =
    profile.control !== "each" || profile.pods !== undefined || stoppedWith(members, changed).length > 0;
  const lifts = guardedOf(context, members, `lifted-${context.id}${suffix}`).flatMap((guarded) => {
    const { member } = guarded;
    const created = left.find((target) => target.member.name === member.name)?.key;
    const isLost = (key: DatabaseKey): boolean => {
      const facts = hostFacts(context, member.name, key);
      return facts !== undefined && facts.file === undefined;
    };
    const key = created ?? DATABASE_KEYS.find((one) => !changed.includes(one) && isLost(one));
    if (key === undefined) return [];
    const text = created !== undefined || startsBoth ? LIFT : `${IF_ONE_UNIT}; ${LIFT}`;
    return [{ ...guarded, action: script(guarded, text, member.databases[key].file) }];
  });
  if (lifts.length === 0) return [];
  return [
    step({
      id: "guard",
      phase: "place",
      title: `Make sure that the disk guard on ${namesOf(lifts)} admits the next start, although a database file is missing`,
      do: lifts.map(({ action }) => action),
      undo: bringBack("Make the disk guard block a start without a database file again", lifts),
    }),
  ];
}

function guardedOf(context: PlanContext, members: readonly SiteMember[], ending: string): Guarded[] {
  return members.flatMap((member) => {
    const facts = context.members.find(({ name }) => name === member.name);
    const identity = facts?.reachable === true ? facts.identity : undefined;
    return identity === undefined ? [] : [{ member, identity, kept: `${identity}.${ending}` }];
  });
}

function namesOf(guarded: readonly Guarded[]): string {
  return guarded.map(({ member }) => member.name).join(", ");
}

function script({ member, identity, kept }: Guarded, text: string, ...more: readonly string[]): Action {
  return run(member.name, ["sh", "-c", text, "ovnha", identity, kept, ...more]);
}

function bringBack(title: string, guarded: readonly Guarded[]): Undo {
  return { kind: "actions", title, before: [], actions: guarded.map((one) => script(one, BRING_BACK)) };
}
