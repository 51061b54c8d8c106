/** Chooses the file from which a lost cluster is made again. Every file counts: in use, set aside, prepared, or a backup. */
import { unfinishedRecords } from "../../plan/record.ts";
import { isSavedFile, type Source } from "../../steps/decision.ts";
import type { SourceFacts } from "../../survey/facts.ts";
import { savedFiles } from "../../survey/file-evidence.ts";
import { newestFirst } from "../../survey/server.ts";
import { type Situation, validUntil } from "../../survey/situation.ts";

export interface Chosen {
  readonly source: Source | undefined;
  /** Up to this index, the source has the log of the site's cluster. */
  readonly lastIndex: number;
  /** The highest log index of any cluster that was found. */
  readonly highestIndex: number;
  /** The id of the interrupted restore that has prepared the source. */
  readonly restore?: string | undefined;
}

interface Ranked {
  readonly source: Source;
  /** The place of its cluster among those that have come from each other. The oldest is 0. */
  readonly generation: number;
  /** Of the last entry. Undefined for a backup. */
  readonly term: number | undefined;
  readonly index: number;
}

export function chooseSource(situation: Situation): Chosen {
  const { key, clusterId, servers, lineage, options } = situation;
  // A damaged backup shows which cluster the site had, but nothing is made from it.
  const spares = savedFiles(key, options).filter(({ problems }) => problems.length === 0);
  // With nothing else to go by, the survey offers only backups that all belong together.
  const family = lineage.upTo(clusterId ?? spares[0]?.cid ?? "");
  const own = family.indexOf(clusterId ?? "");
  const inUse = servers
    .filter(
      ({ file, flaw }) => flaw === undefined && file?.format === "clustered" && family.includes(file.clusterId ?? ""),
    )
    // The file of a joining server has no log yet as far as its status shows, so the plan simulation could not follow it.
    .sort((a, b) => newestFirst(a, b) || Number(a.isJoining) - Number(b.isJoining))
    .map(
      (server): Ranked => ({ source: server, generation: family.indexOf(server.file?.clusterId ?? ""), ...server.log }),
    );
  // A prepared file ranks only as the data that it was made from, of which it may be the last copy.
  const prepared = situation.prepared.filter(({ database, problems }) => database === key && problems.length === 0);
  const ranked = [...spares, ...prepared].flatMap((spare) => rank(situation, family, spare));
  // Of equal files, one in use is first. Terms tell which of two logs is newer; a backup has only its index.
  const [log] = [...inUse, ...ranked.filter(({ term }) => term !== undefined)].sort(
    (a, b) => b.generation - a.generation || (b.term ?? 0) - (a.term ?? 0) || b.index - a.index,
  );
  const reach = (one: Ranked): number => (one.generation === own ? validUntil(situation, one) : one.index);
  const [best] = [...(log === undefined ? [] : [log]), ...ranked.filter(({ term }) => term === undefined)].sort(
    (a, b) => b.generation - a.generation || reach(b) - reach(a) || standaloneMs(b) - standaloneMs(a),
  );
  const indexes = [...servers.map(({ log }) => log.index), ...[...spares, ...prepared].map(({ index = 0 }) => index)];
  const highestIndex = Math.max(lineage.highestIndex, ...indexes);
  const wanted = chosenByOperator(situation, spares) ?? preparedByRestore(situation, spares);
  if (wanted !== undefined) return { ...wanted, lastIndex: Number.POSITIVE_INFINITY, highestIndex };
  return {
    source: best?.source,
    lastIndex: best?.index ?? 0,
    highestIndex,
  };
}

/** The backups of a standalone database have no log index, so their times rank them. */
function standaloneMs({ source }: Ranked): number {
  return isSavedFile(source) && source.cid === undefined ? source.takenMs : 0;
}

/** Returns the file that the answer has described. If that is unusable, only another backup of a chosen cluster can take its place. */
function chosenByOperator(
  { key, options, servers }: Situation,
  spares: readonly SourceFacts[],
): Pick<Chosen, "source"> | undefined {
  const { source: wanted, backup } = options.kept?.[key] ?? {};
  const source = servers.find(({ name }) => name === wanted) ?? spares.find(({ path }) => path === backup);
  return wanted === undefined && source === undefined ? undefined : { source };
}

/**
 * A restore goes back in time on purpose, and so can an answer about the site's data. Once such a plan has moved the files away, the
 * newest ones are those that were not wanted.
 */
function preparedByRestore(
  { key, options }: Situation,
  spares: readonly SourceFacts[],
): Pick<Chosen, "source" | "restore"> | undefined {
  const records = options.hosts?.records ?? [];
  const [last] = records.filter(({ successions }) => successions.some(({ database }) => database === key));
  if (last?.stage !== "moved" || !unfinishedRecords(records).includes(last)) return undefined;
  const isChosen = last.successions.some((one) => one.database === key && one.isChosen === true);
  if (last.kind !== "restore" && !isChosen) return undefined;
  const source = spares.find(({ cid }) => last.successions.some(({ to }) => to === cid));
  // The operator may have answered a question since, in favour of other data.
  const { clusterId: keptId = source?.cid } = options.kept?.[key] ?? {};
  return source !== undefined && source.cid === keptId ? { source, restore: last.plan } : undefined;
}

function rank({ lineage }: Situation, family: readonly string[], spare: SourceFacts): Ranked[] {
  const { cid = "", index = 0, kind } = spare;
  const term = kind === "backup" ? undefined : spare.term;
  if (family.includes(cid) || (spare.cid === undefined && family.includes("")))
    return [{ source: spare, generation: family.indexOf(cid), term, index }];
  // The source of a cancelled restore may be anyone's dump, so a file ranks only as the data of a known cluster.
  const origin = lineage.sourceOfUnused(spare);
  if (origin?.clusterId === undefined || !family.includes(origin.clusterId)) return [];
  return [{ source: spare, generation: family.indexOf(origin.clusterId), term: undefined, index: origin.index ?? 0 }];
}
