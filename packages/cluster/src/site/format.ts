/** Writes a site file for people: short members on one line each, and comments that say what is still to be added. */
import { stringify } from "yaml";
import type { SiteFile } from "./site-file.ts";

const LINE_MAX = 100;

/**
 * Returns the YAML text of a site file. `missing`: what its reader has to add. Only those lines begin with "# - ", by which the
 * find-site.sh of earlier charts recognizes an incomplete file.
 */
export function formatSite(file: SiteFile, title: string, missing: readonly string[]): string {
  const { members, expected, tls, ...first } = file;
  const block = (value: object): string => (Object.keys(value).length === 0 ? "" : stringify(value, { lineWidth: 0 }));
  const flow = (value: unknown): string =>
    stringify(value, { collectionStyle: "flow", flowCollectionPadding: true, lineWidth: 0 }).trim();
  const member = (value: object): string => {
    const short = `  - ${flow(value)}\n`;
    if (short.length <= LINE_MAX) return short;
    const fields = Object.entries(value).map(([key, of]) => `${key}: ${flow(of)}`);
    return `  - ${fields.join("\n    ")}\n`;
  };
  return [
    `${title.replace(/^/gm, "# ")}\n`,
    missing.length === 0 ? "" : `#\n# To be completed:\n${missing.map((text) => `# - ${text}\n`).join("")}`,
    "\n",
    block(first),
    "\n# You can choose any member names, except in Kubernetes, where they must be the node names.\n",
    `members:\n${members.map(member).join("")}`,
    expected === undefined
      ? ""
      : `\n# ovnha reports a cluster whose size differs from this.\nexpected: ${flow(expected)}\n`,
    tls === undefined
      ? ""
      : "\n# The files of your client certificate, for example: { ca: /etc/ovn/ca.pem, certificate: /etc/ovn/cert.pem, key: /etc/ovn/key.pem }\n" +
        `tls: ${flow(tls)}\n`,
  ].join("");
}
