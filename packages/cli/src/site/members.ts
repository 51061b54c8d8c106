/** Names of members and databases in arguments. */
import { databaseName, databasesOf, type Site, type SiteMember } from "@ovnha/cluster/internal/core";
import { UsageError } from "../terminal/errors.ts";

/** @throws UsageError if the site has no such member */
export function memberNamed(name: string, { members, source }: Site): SiteMember {
  const found = members.find((member) => member.name === name);
  if (found !== undefined) return found;
  const names = members.map((member) => member.name).join(", ");
  throw new UsageError(`no member is named ${name} in ${source}. Choose from: ${names}`);
}

/** Returns the schema name of `nb`, `sb` or a schema name. @throws UsageError if no member serves it */
export function databaseNamed(text: string, { members, source }: Site): string {
  const name = databaseName(text);
  const served = new Set(
    members.flatMap(({ serves, others }) => [...serves.map((key) => databaseName(key)), ...Object.keys(others)]),
  );
  if (served.has(name)) return name;
  throw new UsageError(`no member of ${source} serves the database ${text}. Choose from: ${[...served].join(", ")}`);
}

/** Like `databaseNamed`; `all` stands for those of OVN's two databases that the member, or else the site, serves. */
export function databasesNamed(text: string, site: Site, member: string): [string, ...string[]] {
  const served = site.members.find(({ name }) => name === member)?.serves ?? databasesOf(site);
  const [first = text, ...others] = text === "all" ? served : [];
  return [databaseNamed(first, site), ...others.map((key) => databaseName(key))];
}
