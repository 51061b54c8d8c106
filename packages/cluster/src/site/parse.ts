/** Reads a site file: YAML, of which JSON is a part. The error lists every mistake with its line and column. */
import { ClusterError } from "../error.ts";
import { aimFile, type KubernetesPlace } from "./aim.ts";
import { contradictionsOf, misfitsOf } from "./contradictions.ts";
import { type Remark, readDocument, type SiteDocument } from "./document.ts";
import { earlierForm } from "./earlier-forms.ts";
import { checkShape, type KeyPath, type Mistake } from "./mistakes.ts";
import { resolveSite } from "./resolve.ts";
import { siteSchema } from "./schema.ts";
import { sharedRemotes } from "./shared-remotes.ts";
import type { Site } from "./site.ts";
import { isStoredCopy, repairStoredCopy } from "./stored-copy.ts";

const EXAMPLE = 'a minimal site file is "members: [{ name: ovn1, address: 10.0.0.1, ssh: root@10.0.0.1 }]"';
const LISTED_MAX = 50;

/**
 * Parses a site file. `path` is for messages. `at` overrides what the file says about the cluster of its pods.
 * @throws ClusterError `INVALID_CONFIG` with one line for each mistake: its line and column, the cause and the remedy.
 */
export function parseSite(source: string, path: string, at: KubernetesPlace = {}): Site {
  const document = readDocument(source);
  const site = siteIn(document, source, path, at);
  const shared = isStoredCopy(path) ? [] : sharedRemotes(site);
  if (shared.length > 0) throw refusal(remarksOf(shared, document), document, path);
  return site;
}

/** Parses the copy of a site file that was stored with a backup or a plan, with the mistakes that earlier versions accepted. */
export function parseStoredSite(text: string, path: string): Site {
  const source = repairStoredCopy(text);
  return siteIn(readDocument(source), source, path, {});
}

function siteIn(document: SiteDocument, source: string, path: string, at: KubernetesPlace): Site {
  const { content: given, remarks } = document;
  if (remarks.length > 0) throw refusal(remarks, document, path);
  if (typeof given !== "object" || given === null || Array.isArray(given)) {
    const text = `the file ${given === null ? "is empty" : "is not a map of keys"}; ${EXAMPLE}`;
    throw refusal([{ offset: 0, text }], document, path);
  }
  const form = earlierForm(given);
  const { data: content, mistakes: untranslated } = form ? checkShape(form, given) : { data: given, mistakes: [] };
  if (content === undefined) throw refusal(remarksOf(untranslated, document), document, path);
  const { data: file, mistakes } = checkShape(siteSchema, content);
  mistakes.push(...contradictionsOf(content, source));
  let cause: ClusterError | undefined;
  try {
    if (file !== undefined && mistakes.length === 0) return { ...resolveSite(aimFile(file, at), path), text: source };
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    cause = error;
  }
  const all = [...mistakes, ...misfitsOf(content, at)];
  throw refusal(all.length > 0 ? remarksOf(all, document) : [{ offset: 0, text: `${cause?.message}` }], document, path);
}

function remarksOf(mistakes: readonly Mistake[], document: SiteDocument): Remark[] {
  // A command that lacks its outer brackets is one mistake, although each of its words is refused.
  const once = new Map<string, Mistake>();
  for (const mistake of mistakes) {
    const id = `${nameOf(mistake.path).replace(/(?<!^members)\[\d+\] $/, "")}${mistake.message}`;
    if (!once.has(id)) once.set(id, mistake);
  }
  return [...once.values()].map(({ path, key, message }) => ({
    offset: document.offsetOf(path, key),
    text: `${nameOf(path)}${message}`,
  }));
}

function nameOf(path: KeyPath): string {
  const name = path.map((key) => (typeof key === "number" ? `[${key}]` : `.${String(key)}`)).join("");
  return `${name.replace(/^\./, "") || "the file"} `;
}

function refusal(remarks: readonly Remark[], document: SiteDocument, path: string): ClusterError {
  const listed = [...remarks].sort((a, b) => a.offset - b.offset).slice(0, LISTED_MAX);
  const lines = listed.map(({ offset, text }) => escaped(`${path}:${document.placeAt(offset)}: ${text}`));
  if (remarks.length > LISTED_MAX)
    lines.push(`and ${remarks.length - LISTED_MAX} more ${remarks.length === LISTED_MAX + 1 ? "error" : "errors"}`);
  return new ClusterError("INVALID_CONFIG", lines.join("\n"));
}

/** Messages quote the file, and programs print them. */
function escaped(text: string): string {
  const code = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, (character) => character.split("").map(code).join(""));
}
