/** Finds the host names that a program could not use, according to its log. */
import { type Line, linesOf, ofLastProcess } from "../log-lines.ts";

/** What each name resolves to on the program's host. An empty list: it does not resolve. A missing name was not checked. */
export type ResolvedNames = Readonly<Record<string, readonly string[]>>;

const NAMES_MAX = 5;

/** Open vSwitch's own resolver has received no address for the name. */
export const FAILED_TO_RESOLVE: RegExp = /\bdns_resolve\|\w{3,4}\|([\w.-]{1,253}): failed to resolve/;
/** Open vSwitch reports these errors whenever it has no current address for a name, even while its query is still pending. */
const NO_ADDRESS = /Address family not supported|listen failed \(Resource temporarily unavailable/;
const IN_ADDRESS = /\b(?:(?:tcp|ssl):([\w.-]{1,253}):\d{1,5}|p(?:tcp|ssl):\d{1,5}:([\w.-]{1,253})): /;

/** Returns the host name for which a line reports that there is no address. */
export function failedNameIn(line: Pick<Line, "text">): string | undefined {
  return nameIn(line, NO_ADDRESS);
}

/** Returns the host name in a line about any failed connection. The name may lead to an old address. */
export function unreachableNameIn(line: Pick<Line, "text">): string | undefined {
  return nameIn(line, /: connection attempt (?:failed|timed out)/);
}

function nameIn({ text }: Pick<Line, "text">, failure: RegExp): string | undefined {
  const [, active, passive] = (failure.test(text) && IN_ADDRESS.exec(text)) || [];
  const name = FAILED_TO_RESOLVE.exec(text)?.[1] ?? active ?? passive;
  // The name becomes the argument of a program, so it must not look like an option.
  return name !== undefined && /^\w/.test(name) && !/^[\d.]+$/.test(name) ? name.toLowerCase() : undefined;
}

/** Returns the last few names that the current process could not use. */
export function failedNamesIn(logText: string): string[] {
  const names = ofLastProcess(linesOf(logText)).flatMap((line) => failedNameIn(line) ?? unreachableNameIn(line) ?? []);
  return [...new Set(names.reverse())].slice(0, NAMES_MAX);
}
