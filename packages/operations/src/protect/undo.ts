/** Decides what `protect --undo` removes: only files that `protect` wrote, and that nothing else needs. */
import { IDENTITY_PATH } from "@ovnha/backup/internal";
import { baseName, DATABASE_KEYS } from "@ovnha/cluster/internal/core";
import { stopMarkerIn } from "../examine/continuous-backup.ts";
import { MARK_STOPPED, REMOVE, removeUnits, script } from "./host-scripts.ts";
import { joinPlans, type ProtectedHost, type ProtectionFacts } from "./plan.ts";
import { revokeHealing, unnameBackups } from "./site-edits.ts";
import type { ProtectionPlan, ProtectionStep } from "./types.ts";
import {
  BACKUP,
  BACKUPS,
  CONTINUOUS_BACKUP,
  EXPORTER,
  GUARD_OF_BOTH,
  guardOf,
  guardOfEach,
  KEEPER,
  PROGRAM,
  REHEARSAL,
} from "./units.ts";
import type { UnitSet } from "./units.ts";

const SERVICES: readonly UnitSet[] = [KEEPER, BACKUP, CONTINUOUS_BACKUP, REHEARSAL, EXPORTER];
const GUARDS: readonly UnitSet[] = [guardOfEach(DATABASE_KEYS), GUARD_OF_BOTH];

/**
 * Returns the plan that removes the units. It needs no healthy cluster. The disk guards stay if `keepGuards` is set, or if another
 * member has a keeper, because the site is then still protected from there.
 */
export function planUndo(facts: ProtectionFacts, keepGuards = false): ProtectionPlan {
  const here = facts.hosts.filter(({ isHere }) => isHere);
  const others = facts.hosts.filter(({ isHere }) => !isHere);
  const keeper = others.find(({ own }) => KEEPER.files.some((name) => name in own));
  if (keeper === undefined && !keepGuards)
    return joinPlans([...here, ...others].map((host) => undoOn(facts, host, GUARDS)));
  const warnings =
    keeper === undefined
      ? []
      : [
          `The disk guards will not be removed, because ${keeper.name} also has a keeper. To remove them, run this command there too.`,
        ];
  return joinPlans([{ warnings }, ...here.map((host) => undoOn(facts, host, []))]);
}

function undoOn(
  { site, decisionFile }: ProtectionFacts,
  host: ProtectedHost,
  guards: readonly UnitSet[],
): ProtectionPlan {
  const at = host.name;
  const sets = [...(host.isHere ? SERVICES : []), ...(host.member === undefined ? [] : guards)];
  const foreignOf = ({ files }: UnitSet): string[] => host.foreign.filter((path) => files.includes(baseName(path)));
  const removed = sets.filter((set) => foreignOf(set).length === 0 && set.files.some((name) => name in host.own));
  const isNeededBy = (paths: readonly string[]): boolean =>
    paths.some((path) => !removed.some(({ files }) => files.includes(baseName(path))));
  const warnings = sets
    .flatMap(foreignOf)
    .map((path) => `${at}: ${path} was created or edited manually, and will not be removed.`);

  const steps = removed.map((set): ProtectionStep => {
    const files = set.files.filter((name) => name in host.own);
    const isGuard = GUARDS.includes(set);
    const units = isGuard ? set.units : files;
    // With the last decision, doctor would report a keeper that has fallen silent.
    const state = set === KEEPER ? decisionFile : `/var/lib/systemd/timers/stamp-${set.units[0]}`;
    // The servers require a guard, so its stop would stop them. It does not run between their starts anyway.
    // An identity that no guard renews could keep the server off when the guard returns.
    const forget = isNeededBy(host.usingIdentity) ? [] : [script(REMOVE, site.identity ?? IDENTITY_PATH)];
    const stop = [
      ["systemctl", "stop", ...units],
      set === CONTINUOUS_BACKUP ? script(MARK_STOPPED, stopMarkerIn(site.backups ?? BACKUPS)) : ["rm", "-f", state],
    ];
    const commands = [...(isGuard ? forget : stop), removeUnits({ units, files })];
    const title = isGuard
      ? "Remove the disk guard (the servers keep running)"
      : `Stop and remove ${files.join(" and ")}`;
    return { at, title, commands };
  });
  const keepsBackingUp = [BACKUP, CONTINUOUS_BACKUP].some((set) => foreignOf(set).length > 0);
  if (host.isHere && !keepsBackingUp) steps.push(...unnameBackups(site, at));
  if (host.isHere && foreignOf(KEEPER).length === 0) steps.push(...revokeHealing(site, at));
  if (host.program !== undefined && isNeededBy(host.usingProgram))
    warnings.push(`${at}: ${PROGRAM} will not be removed, because other systemd units use it.`);
  else if (host.program !== undefined)
    steps.push({ at, title: `Remove ${PROGRAM}`, commands: [script(REMOVE, PROGRAM)] });
  const isDown = host.member !== undefined && guardOf(site, host.member, host.active) === undefined;
  if (isDown && removed.some((set) => GUARDS.includes(set)))
    warnings.push(
      `${at}: a database server is not running. If its disk is empty, starting it without the disk guard may bootstrap a second cluster. Check that its database file exists before you start it.`,
    );
  return { blockers: [], warnings, steps };
}
