/** What the lookout of a keeper would find on simulated hosts. */
import type { History, MemberObservation, Observation } from "@ovnha/cluster/core";
import { diskOf, EMPTY_DATABASE, HERE, type Site } from "@ovnha/cluster/internal/core";
import { mergeRecords, type PlanRecord } from "../../src/plan/record.ts";
import { isAheadOfMembers } from "../../src/survey/edge/spares.ts";
import { type AsideFile, type MemberFacts, type SourceFacts, uuidsFor } from "../../src/survey/facts.ts";
import { Lineage } from "../../src/survey/lineage.ts";
import { mayNeedSource, situationsOf } from "../../src/survey/situation.ts";
import type { ClusterFacts, Survey } from "../../src/survey/survey.ts";
import { hostsOf, NB } from "../rehearse/states.ts";
import { SOURCE } from "../support/scene.ts";
import { clusterOf, endOf, type Hosts, type Image } from "./hosts.ts";

const DISK = { type: "ext4", sizeBytes: 1e10, isRoot: false };
const ROOT = { type: "ext4", sizeBytes: 5e10, isRoot: true };

export interface Past {
  /** The rows that the site had before the schedule. */
  readonly rows: number;
  /** How long before the schedule it was installed. */
  readonly ageMs: number;
}

/** Like the guard in a pod, this one cannot tell a wiped disk from one that is not mounted. */
const BLOCKED = { verdict: "wiped", message: "the database file has disappeared" } as const;

/** Keeps the members of the site, and adds their file systems. `unreachable`: hosts that work, but do not answer the keeper. */
export function sight(
  all: Observation,
  site: Site,
  hosts: Hosts,
  unreachable: readonly string[],
  hasGuards = false,
): Observation {
  const seenOf = (seen: MemberObservation): MemberObservation => {
    const { member, disk } = seen;
    if (unreachable.includes(member)) {
      const error = { code: "TIMEOUT", message: `${member} did not answer in time` } as const;
      const silence = { ok: false, error, via: member, atMs: all.endedMs, tookMs: 0 } as const;
      return { member, asked: {}, server: silence, status: silence, disk: silence };
    }
    const volume = hosts.isMounted(member) ? DISK : ROOT;
    if (disk?.ok !== true) return seen;
    const guard = hasGuards && disk.value.file === undefined ? { guard: BLOCKED } : {};
    return { ...seen, disk: { ...disk, value: { ...disk.value, volume, ...guard } } };
  };
  const seen = all.databases[0]?.members ?? [];
  const members = site.members.flatMap(({ name }) => seen.find(({ member }) => member === name) ?? []).map(seenOf);
  return { ...all, databases: [{ database: NB, members }] };
}

export function reachableIn({ databases }: Observation): string[] {
  return (databases[0]?.members ?? []).filter((seen) => diskOf(seen) !== undefined).map(({ member }) => member);
}

function recordsIn(observation: Observation, hosts: Hosts): PlanRecord[] {
  return mergeRecords(reachableIn(observation).flatMap((name) => [...hosts.folder(name).records.values()]));
}

function presentIn({ databases }: Observation): Map<string, string> {
  const files = (databases[0]?.members ?? []).flatMap((seen) => {
    const { clusterId, format, lastIndex = 0 } = diskOf(seen)?.file ?? {};
    return clusterId !== undefined && format === "clustered" ? [{ clusterId, lastIndex, member: seen.member }] : [];
  });
  return new Map(files.sort((a, b) => a.lastIndex - b.lastIndex).map(({ clusterId, member }) => [clusterId, member]));
}

/** As `followClusters` does. */
export function followed(history: History | undefined, observation: Observation, hosts: Hosts): History | undefined {
  const known = history?.databases[NB]?.clusterId;
  const present = new Set(presentIn(observation).keys());
  if (known === undefined || [...present].every((id) => id === known)) return history;
  const clusterId = new Lineage(recordsIn(observation, hosts), "nb").follow(known, present);
  return clusterId === known ? history : { version: 1, databases: { [NB]: { ...EMPTY_DATABASE, clusterId } } };
}

/** `number`: that of the next plan, which makes its ids. */
export function survey(
  site: Site,
  { observation, history }: Pick<Survey, "observation" | "history">,
  hosts: Hosts,
  past: Past,
  number: number,
): Survey {
  const hex = (value: number): string => value.toString(16).padStart(4, "0");
  const uuids = Array.from(
    { length: uuidsFor(site) },
    (_, at) => `${hex(0xa000 + 32 * number + at)}0000-0000-4000-8000-000000000000`,
  );
  const records = recordsIn(observation, hosts);
  const facts = hostsOf(site, observation);
  const members = facts.members.map((member) => withAside(member, hosts));
  const found = { observation, history, hosts: { ...facts, id: `0000${hex(number)}`, uuids, members, records } };
  const aside = reachableIn(observation).flatMap((at) =>
    [...hosts.folder(at).files].flatMap(([path, image]) => (clusterOf(image) ? [{ at, path, image }] : [])),
  );
  const present = [...presentIn(observation).values()];
  const backedUp = [...hosts.continuous.values()].map(({ image }) => image);
  if (present.length <= 1 && aside.length + backedUp.length === 0) return found;
  const inUse = present.flatMap((name) => hosts.host(name).disk.image() ?? []);
  const counted = { ...found, ...count([...backedUp, ...aside.map(({ image }) => image), ...inUse], hosts, past) };
  const backups = continuousFiles(site, counted, hosts);
  const isRead = aside.length > 0 && situationsOf(site, observation, { ...counted, backups }).some(mayNeedSource);
  return isRead ? { ...counted, backups, setAside: aside.map(spareOf) } : { ...counted, backups };
}

/** Returns the last file of the continuous backup if `SiteFiles` would read it. */
function continuousFiles(site: Site, found: Survey, hosts: Hosts): SourceFacts[] {
  return [...hosts.continuous].slice(-1).flatMap(([path, { image, startMs, currentMs }]) => {
    const addresses = site.members.flatMap((member) => member.addresses.nb ?? []);
    const file = { ...spareOf({ at: HERE, path, image }), addresses };
    const { cid = "", index = 0 } = file;
    const isNeeded = situationsOf(site, found.observation, found).some((situation) => {
      const family = situation.lineage.generations(situation.clusterId ?? "");
      if (!family.includes(cid)) return !presentIn(found.observation).has(cid);
      return (
        situation.leader === undefined && mayNeedSource(situation) && isAheadOfMembers(situation, family, cid, index)
      );
    });
    return isNeeded
      ? { ...file, kind: "standalone file", isContinuous: true, term: undefined, startMs, takenMs: currentMs }
      : [];
  });
}

function withAside(member: MemberFacts, hosts: Hosts): MemberFacts {
  if (!member.reachable) return member;
  const aside = [...hosts.folder(member.name).files.keys()].map((path): AsideFile => {
    const [, plan = "", state] = /([0-9a-f]{8})\/(old|ready|new)\//.exec(path) ?? [];
    return { plan, state: state as AsideFile["state"], path, sizeBytes: 1, modifiedMs: 0 };
  });
  return { ...member, databases: { nb: { ...member.databases.nb!, aside } } };
}

/** Of two files of one cluster, the later one counts. */
function count(images: readonly Image[], hosts: Hosts, past: Past): Pick<Survey, "rows" | "clusters"> {
  const [rows, clusters]: [Record<string, number>, Record<string, ClusterFacts>] = [{}, {}];
  const [first] = hosts.generations.keys();
  for (const image of images) {
    const id = clusterOf(image) ?? "";
    const isOwn = hosts.generations.has(id);
    rows[id] = hosts.writesIn(image).length + (isOwn ? past.rows : 0);
    // The snapshot of a rebuilt cluster does not show how it began, so the age of its folders counts.
    const began = isOwn && id !== first ? "unknown" : "empty";
    // Clients have written until the schedule began.
    clusters[id] = { totalRows: rows[id], began, bornMs: isOwn ? -past.ageMs : 0, lastWriteMs: 0, written: [] };
  }
  return { rows: { nb: rows }, clusters: { nb: clusters } };
}

function spareOf({
  at,
  path,
  image,
}: {
  readonly at: string;
  readonly path: string;
  readonly image: Image;
}): SourceFacts {
  const { index, term, servers = {} } = endOf(image) ?? {};
  const file = { at, path, cid: clusterOf(image), index, term, addresses: Object.values(servers) };
  return { ...SOURCE, ...file, kind: "clustered file", sha256: undefined, rows: undefined, takenMs: 0 };
}
