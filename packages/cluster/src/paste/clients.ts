/** Tells which program wrote a log, and judges the log of a client by the rules of the live notices. */
import { renderAdvice } from "../advice/advice.ts";
import { CHASSIS_NOTICES } from "../notices/chassis.ts";
import { lockSafeRemedy } from "../notices/erased.ts";
import { NORTHD_NOTICES } from "../notices/northd.ts";
import type { Finding } from "../verdict/types.ts";
import type { LogLine } from "./log-line.ts";
import type { PastedLog } from "./types.ts";
import { missingSchemaIn } from "../notices/missing-schema.ts";
import { linesOf } from "../observe/log-lines.ts";

export type Program = "ovsdb-server" | "ovn-northd" | "ovn-controller" | "The client";

type Signs = readonly (readonly [Program, RegExp])[];

const LINES: Signs = [
  ["ovsdb-server", /\|(?:raft\w*|ovsdb_(?:jsonrpc_)?server|ovsdb_file|storage)[|(]|ovsdb-(?:server|tool): /],
  ["ovn-northd", /\|(?:ovn_)?northd[|(]|\(ovn-northd\)\||ovn-northd lock/],
  ["ovn-controller", /\|(?:main|binding|ofctrl|pinctrl|chassis|lflow)[|(]|\(ovn-controller\)\|/],
];
/** "controller" alone is a common name of hosts. */
const NAMES: Signs = [
  ["ovsdb-server", /ovsdb-server[^/]*$/],
  ["ovn-northd", /northd/],
  ["ovn-controller", /ovn[-_]controller|controller\.log/],
];
const OF_A_CLIENT =
  /\|(?:ovsdb_(?:idl|cs)|inc_proc_eng|rconn|bridge|ofproto\w*)[|(]|: clustered database server |(?:^|Z\|)(?:ovn-[ns]bctl|ovsdb-client): /;

/** Returns the program that alone writes such a line. */
export function programIn(text: string, signs: Signs = LINES): Program | undefined {
  return signs.find(([, pattern]) => pattern.test(text))?.[0];
}

/** Guesses the program of a log in which no line shows it. */
export function programOf(name: string, lines: readonly LogLine[]): Program {
  return programIn(name, NAMES) ?? (lines.some(({ text }) => OF_A_CLIENT.test(text)) ? "The client" : "ovsdb-server");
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
    const { text, severity = "warning", remedy = usual.remedy, advice = usual.advice, command = usual.command } = own;
    // The reader has the log already, and may have no site to examine.
    const typed = ["tail", "ovnha"].includes(command[0] ?? "") ? [] : command;
    return {
      code,
      severity,
      text,
      remedy: renderAdvice([
        "First check that the current log still shows this problem.",
        lockSafeRemedy({ code, remedy, advice }),
      ]),
      command: typed,
    };
  });
  const worst = found.find(({ severity }) => severity !== "info") ?? found[0];
  return worst === undefined ? [] : [worst];
}

/** Returns the `schema-mismatch` notice for the log of any program. */
export function schemaNoticesIn(program: Program, text: string): NonNullable<PastedLog["notices"]> {
  const report = missingSchemaIn(
    "A client",
    linesOf(text).filter(({ isQuoted }) => isQuoted !== true),
  );
  // ovn-controller is upgraded first, and works with an older Southbound.
  const severity = program === "ovn-controller" ? "info" : "warning";
  return report === undefined ? [] : [{ code: "schema-mismatch", severity, command: [], ...report }];
}
