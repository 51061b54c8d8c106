/** Builds the steps that make clients forget the log index that they have seen. Afterwards, they accept any cluster, even an empty one. */
import {
  type ClientReset,
  DATABASE_NAMES,
  folderOf,
  HERE,
  northdFolder,
  type Site,
  type SiteMember,
} from "@ovnha/cluster/internal/core";
import { type Action, type Step, step } from "../plan/step.ts";
import { commandText } from "../plan/text.ts";
import type { Instance } from "./state.ts";

export interface Reset {
  readonly members: readonly string[];
  /** Runs the resets that the site can reach. The others are always left to the operator. */
  readonly runs: boolean;
  /** A needless reset costs ovn-northd nothing, but that of the chassis may restart them. */
  readonly isOnlyNorthd?: boolean;
}

/** Returns the steps that reset ovn-northd, or all other clients. Only a cluster that was made without finished files needs them. */
export function resetSteps(site: Site, { members, runs }: Reset, whom: "ovn-northd" | "others"): Step[] {
  const clients = site.profile.clients.filter(({ who }) => (who === "ovn-northd") === (whom === "ovn-northd"));
  const reached = clients.filter(({ at }) => runs && at !== undefined);
  const present = site.members.filter(({ name }) => members.includes(name));
  return [...runResets(site, reached, present), ...tellSteps(clients.filter((client) => !reached.includes(client)))];
}

/** Returns the actions that reset these instances. */
export function northdResets(site: Site, instances: readonly Instance[]): Action[] {
  const clients = site.profile.clients.filter(({ who, at }) => who === "ovn-northd" && at !== undefined);
  return runResets(
    site,
    clients,
    instances.map(({ member }) => member),
  ).flatMap((step) => step.do);
}

function runResets(site: Site, clients: readonly ClientReset[], present: readonly SiteMember[]): Step[] {
  const groups = new Map(clients.map(({ who, at }) => [`${at} ${who}`, { who, at }]));
  const actions = [...groups.values()].flatMap(({ who, at }): Action[] => {
    const commands = clients.filter((client) => client.who === who && client.at === at).map(({ command }) => command);
    if (at === "here") return [{ kind: "reset", who, places: [HERE], commands }];
    const folderAt = (member: SiteMember): string | undefined =>
      who === "ovn-northd" ? ownFolder(site, member) : undefined;
    return [...new Set(present.map(folderAt))].map((folder) => ({
      kind: "reset",
      who,
      places: present.filter((member) => folderAt(member) === folder).map(({ name }) => name),
      commands:
        folder === undefined ? commands : commands.map((command) => ["env", `OVN_RUNDIR=${folder}`, ...command]),
    }));
  });
  const effects = clients.some(({ who }) => who === "ovn-northd")
    ? present.map(({ name }) => ({ type: "reset northd", database: DATABASE_NAMES.nb, member: name }) as const)
    : [];
  return actions.length === 0
    ? []
    : [step({ id: "reset", phase: "prove", title: `Reset ${namesOf(clients)}`, do: actions, effects })];
}

/** Returns the folder of a member's ovn-northd if it is not the usual one, in which ovn-appctl looks. */
function ownFolder(site: Site, member: SiteMember): string | undefined {
  const folder = northdFolder(site, member);
  return folder === folderOf(site.profile.databases.nb.controlSocket) ? undefined : folder;
}

function tellSteps(clients: readonly ClientReset[]): Step[] {
  const actions = clients.map(
    ({ who, command, note }): Action => ({ kind: "tell", text: `Reset ${who} (${note}):\n  ${commandText(command)}` }),
  );
  return actions.length === 0
    ? []
    : [step({ id: "clients", phase: "prove", title: `Reset ${namesOf(clients)}`, do: actions, acts: false })];
}

function namesOf(clients: readonly ClientReset[]): string {
  return [...new Set(clients.map(({ who }) => who))].join(" and ");
}
