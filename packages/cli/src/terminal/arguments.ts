/** Arguments as people write them. Each parser says how to write the value if it cannot read it. */
import { parseDuration, parseSize } from "@ovnha/client/util/quantities";
import { InvalidArgumentError, Option } from "commander";
import { parseTimestamp } from "./moment-text.ts";

type Parser<T> = (text: string) => T;

/** A whole number within bounds. */
export function integer(least: number, most: number = Number.MAX_SAFE_INTEGER): Parser<number> {
  return (text) => {
    const value = Number(text);
    if (/^\d+$/.test(text) && value >= least && value <= most) return value;
    const range = most === Number.MAX_SAFE_INTEGER ? `of at least ${least}` : `from ${least} to ${most}`;
    throw new InvalidArgumentError(`Expected a whole number ${range}.`);
  };
}

/** Returns the milliseconds of a duration such as `40s`. */
export function time(text: string): number {
  const ms = parseDuration(text);
  if (ms !== undefined) return ms;
  throw new InvalidArgumentError("Expected a duration with a unit, such as 500ms, 40s, 1m30s, 36h or 30d.");
}

/** Returns the milliseconds since 1970 of `10m ago`, or of a date and a time. Only on a machine that uses UTC may the zone be missing. */
export function moment(text: string): number {
  const agoMs = text.endsWith("ago") ? parseDuration(text.slice(0, -"ago".length).trim()) : undefined;
  if (agoMs !== undefined) return Date.now() - agoMs;
  const timestamp = parseTimestamp(text);
  if (timestamp === undefined)
    throw new InvalidArgumentError(
      'Expected a time such as "10m ago", "2026-12-27 09:01:39 UTC" or "2026-12-27 10:01 +01:00".',
    );
  if (timestamp.hasZone) return timestamp.ms;
  // Our output and the servers' logs use UTC, and the operator's clock does not, so either may be meant.
  const clock = new Date(timestamp.ms).toISOString().replace(/(\.000)?Z$/, "");
  const local = new Date(clock);
  if (local.getTime() === timestamp.ms) return timestamp.ms;
  const offset = /[+-]\d{4}/.exec(local.toTimeString())?.[0];
  throw new InvalidArgumentError(
    `The time needs a zone. Write ${clock}Z for UTC, or ${clock}${offset} for local time.`,
  );
}

/** An option with a parser and a default, which is given and shown as people write it. */
export function option<T>(flags: string, description: string, read: Parser<T>, usually: string): Option {
  return new Option(flags, description).argParser(read).default(read(usually), usually);
}

/** Returns the bytes of a size such as `10G`. A short number needs a unit, because `10` is hardly meant as bytes. */
export function bytes(text: string): number {
  const value = parseSize(/^[1-9]\d{5,}$/.test(text) ? `${text}B` : text);
  if (value !== undefined) return value;
  throw new InvalidArgumentError("Expected a size with a unit (B, K, M, G or T), such as 10G.");
}

/** Values with commas between them. */
export function list<T>(read: Parser<T>): Parser<readonly T[]> {
  return (text) =>
    text.split(",").map((part) => {
      try {
        return read(part.trim());
      } catch (error) {
        if (!(error instanceof InvalidArgumentError)) throw error;
        throw new InvalidArgumentError(`"${part.trim()}": ${error.message}`);
      }
    });
}

/** For options that can be repeated. */
export const collect = (text: string, before: readonly string[] | undefined): readonly string[] => [
  ...(before ?? []),
  text,
];
