/** The facts of a sample site for the plans of `protect`, and what those plans leave on the hosts. */
import { readdirSync, readFileSync } from "node:fs";
import { assess } from "@ovnha/cluster";
import { parseSite } from "@ovnha/cluster/internal";
import { idOf, SampleCluster } from "@ovnha/testkit/sample-cluster";
import { PUT_UNIT, readHostState } from "../../src/protect/host-scripts.ts";
import { type InstallFacts, planInstall, type ProtectedHost } from "../../src/protect/plan.ts";
import type { ProtectionPlan } from "../../src/protect/types.ts";
import { UNIT_FOLDER } from "../../src/protect/units.ts";

const DEPLOY = new URL("../../../cli/deploy/", import.meta.url);
const names = readdirSync(DEPLOY).filter((name) => /\.(service|timer)$/.test(name));
const units = Object.fromEntries(names.map((name) => [name, readFileSync(new URL(name, DEPLOY), "utf8")]));
export const GUARD = "ovnha-check-dirs@.service";
const SERVERS = ["ovn-ovsdb-server-sb.service", "ovn-db@sb.service", "ovn-northd.service"];
const MEMBERS = [1, 2, 3].map((n) => `  - { name: node${n}, address: 10.0.0.${n}, ssh: node${n}, nb: false }\n`);

/** Three members that serve Southbound, and this machine. Nothing is installed. */
export function factsOf(lines = "backups: /srv/ovn\n", cluster = new SampleCluster()): InstallFacts {
  const site = { ...parseSite(`members:\n${MEMBERS.join("")}${lines}`, "site"), path: "/etc/ovnha/other.yaml" };
  const state = { ...readHostState("user 0\nmachine one\nnode v26.15.0\n"), active: SERVERS };
  const members = site.members.map((member) => ({ ...state, name: member.name, member, isHere: false }));
  const observation = cluster.observation();
  return {
    site,
    hosts: [...members, { ...state, name: "here", isHere: true }],
    decisionFile: "/root/keeper.json",
    shipped: { program: "/opt/ovnha.mjs", sha256: "ab", units },
    observation,
    verdict: assess(observation),
  };
}

export function changing(facts: InstallFacts, name: string, change: Partial<ProtectedHost>): InstallFacts {
  return { ...facts, hosts: facts.hosts.map((host) => (host.name === name ? { ...host, ...change } : host)) };
}

export const commandsAt = ({ steps }: ProtectionPlan, name: string): (readonly string[])[] =>
  steps.filter(({ at }) => at === name).flatMap(({ commands }) => commands);

/** The texts of the units that a plan writes on a host. */
export function written(plan: ProtectionPlan, name: string): Record<string, string> {
  const puts = commandsAt(plan, name).filter((command) => command[2]?.endsWith(PUT_UNIT));
  return Object.fromEntries(puts.map(([, , , , path = "", text = ""]) => [path.slice(UNIT_FOLDER.length + 1), text]));
}

/** The hosts as the plan leaves them. */
export function installed(facts: InstallFacts): InstallFacts {
  const plan = planInstall(facts);
  const hosts = facts.hosts.map((host, index) => {
    const own = written(plan, host.name);
    const enabled = commandsAt(plan, host.name).flatMap((command) => (command[1] === "enable" ? command.slice(3) : []));
    const paths = Object.keys(own).map((name) => `${UNIT_FOLDER}/${name}`);
    const state = {
      own,
      enabled,
      active: [...SERVERS, ...enabled],
      program: "ab",
      hasProgram: true,
      identity: idOf(index + 1),
    };
    return { ...host, ...state, usingProgram: paths, usingIdentity: paths.filter((path) => path.includes("check")) };
  });
  return { ...facts, hosts, site: { ...facts.site, keeper: { may: plan.may } } };
}

export const gist = ({ steps }: ProtectionPlan): string[] =>
  steps.map(({ at, title }) => `${at} ${title.split(" ", 1)}`);

/** The same site, as a bare `protect` of 0.6.0 has left it. */
export function withoutContinuousBackup(facts: InstallFacts): InstallFacts {
  const { own = {}, enabled = [], active = [] } = facts.hosts.find(({ isHere }) => isHere) ?? {};
  const isOther = (name: string): boolean => name !== "ovnha-continuous-backup.service";
  return changing({ ...facts, site: { ...facts.site, keeper: undefined } }, "here", {
    own: Object.fromEntries(Object.entries(own).filter(([name]) => isOther(name))),
    enabled: enabled.filter(isOther),
    active: active.filter(isOther),
  });
}
