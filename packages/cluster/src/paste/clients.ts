/** Tells which program wrote a log, and judges the log of a client by the rules of the live notices. */
import { CHASSIS_NOTICES } from "../notices/chassis.ts";
import { NORTHD_NOTICES } from "../notices/northd.ts";
import type { Finding } from "../verdict/types.ts";
import type { LogLine } from "./log-line.ts";
import type { PastedLog } from "./types.ts";

type Program = "ovsdb-server" | "ovn-northd" | "ovn-controller" | "The client";

/** The first sign that a log has decides. Names come after lines, and "controller" alone is a common name of hosts. */
const SIGNS: readonly (readonly [Program, "line" | "name", RegExp])[] = [
  ["ovsdb-server", "line", /\|(?:raft\w*|ovsdb_(?:jsonrpc_)?server|ovsdb_file|storage)[|(]|ovsdb-(?:server|tool): /],
  ["ovn-northd", "line", /\|(?:ovn_)?northd[|(]|\(ovn-northd\)\||ovn-northd lock/],
  ["ovn-controller", "line", /\|(?:main|binding|ofctrl|pinctrl|chassis|lflow)[|(]|\(ovn-controller\)\|/],
  ["ovsdb-server", "name", /ovsdb-server[^/]*$/],
  ["ovn-northd", "name", /northd/],
  ["ovn-controller", "name", /ovn[-_]controller|controller\.log/],
  [
    "The client",
    "line",
    /\|(?:ovsdb_(?:idl|cs)|inc_proc_eng|rconn|bridge|ofproto\w*)[|(]|: clustered database server /,
  ],
];

export function programOf(name: string, lines: readonly LogLine[]): Program {
  const sign = SIGNS.find(([, place, pattern]) =>
    place === "name" ? pattern.test(name) : lines.some(({ text }) => pattern.test(text)),
  );
  return sign?.[0] ?? "ovsdb-server";
}

/**
 * Returns what the log of a client shows at `hostMs`: like a live examination, only the first of the worst notices. Another
 * instance may do the work, so none is critical.
 */
export function noticesAt(
  program: Program,
  log: { readonly text: string; readonly hostMs: number },
  findings: readonly Finding[],
): NonNullable<PastedLog["notices"]> {
  const found = (program === "ovn-northd" ? NORTHD_NOTICES : CHASSIS_NOTICES).flatMap(({ code, inLog, ...usual }) => {
    const own = inLog?.(program, { ...log, path: "" });
    // The finding about the same line has advice that is safe without a look at the site.
    if (own === undefined || findings.some((finding) => own.explains?.includes(finding.code))) return [];
    const { text, severity = "warning", remedy = usual.remedy, command = usual.command } = own;
    // The reader has the log already, and may have no site to examine.
    const typed = ["tail", "ovnha"].includes(command[0] ?? "") ? [] : command;
    return { code, severity, text, remedy: `First check that its log still shows this. ${remedy}`, command: typed };
  });
  const worst = found.find(({ severity }) => severity !== "info") ?? found[0];
  return worst === undefined ? [] : [worst];
}
