/** The runbook to print before an outage: one page, made from the site file alone. */
import {
  DATABASE_NAMES,
  type DatabaseKey,
  databasesOf,
  majorityOf,
  type RunnerSpec,
  type Site,
} from "@ovnha/cluster/internal/core";
import { htmlPage } from "@ovnha/simulator/internal/core";
import { quoted } from "../site/site.ts";
import { count } from "../terminal/text.ts";
import { byHand, forMembers, membersOf } from "./by-hand.ts";
import { type Markup, markup, timeOf } from "./markup.ts";

const STYLE = `
@page{margin:10mm 12mm}
body{font-size:14px;line-height:1.3;max-width:860px;overflow-wrap:anywhere}h1{font-size:1.6em;margin:0}h2{font-size:1.2em;margin:.7em 0 .2em;border-bottom:2px solid}
p,ol,ul{margin:.25em 0}ol,ul{padding-left:1.5em}li{margin:.15em 0}th,td{padding:.12em .8em .12em 0}table{background:none}table+table{width:auto;margin-top:.3em}
code{font:.92em/1.3 ui-monospace,monospace}td code,li>code{display:block}li>code{padding-left:1em;text-indent:-1em}.what code{font-weight:600}
.never{border:2px solid;border-radius:6px;padding:0 .8em .2em;margin-top:.7em}.never h2{border:0;margin:.3em 0 0}
footer{display:flex;flex-wrap:wrap;gap:1em;margin-top:1em}footer span{flex:1 1 16em;border-bottom:1px solid}
@media screen and (max-width:640px){tr{display:block;border-bottom:1px solid var(--line);padding:.2em 0}th,td{display:block;border:0}}
@media print{body{font-size:8.6pt;line-height:1.25;color:#000;background:none;max-width:none;margin:0;padding:0}}
`;

/** Returns the page. `path` is that of the site file. */
export function onePage(site: Site, path: string, atMs: number): string {
  const keys = databasesOf(site);
  const { title, caution } = site.profile;
  const body = markup`<h1>OVN databases: what to do in an outage</h1>
<p>${title}. Generated ${timeOf(atMs).slice(0, 10)}; print it again when a member changes. ${majorities(site, keys)}
Without a quorum, the network cannot be changed, but existing traffic usually keeps flowing. <b>Diagnose first, and change one thing at a time.</b></p>
<h2>Members</h2>${membersTable(site, keys)}
<h2>With ovnha</h2><p>Run this first: <code><b>export OVNHA_SITE=${quoted(path)}</b></code><br>MEMBER is a name from the table. <code>recover</code>, <code>replace</code> and <code>restore</code> show their plan and ask before they change anything.</p>
<table class="what">${situations(site).map(([when, command]) => markup`<tr><td>${when}</td><td><code>${command}</code></td></tr>`)}</table>
<h2>Without ovnha</h2>${byHand(site, keys)}
<div class="never"><h2>Never</h2><ul>${NEVER.map(([rule, reason]) => markup`<li><b>${rule}</b> ${reason}</li>`)}${caution && markup`<li><b>${caution}.</b></li>`}</ul></div>
<footer><span>On call:</span><span>Spare copy of ovnha and the site file:</span></footer>`;
  return htmlPage({ title: "OVN databases: what to do in an outage", style: STYLE, body: body.text });
}

function majorities(site: Site, keys: readonly DatabaseKey[]): string {
  const needs = keys.map((key) => {
    const { length } = membersOf(site, key);
    return `needs ${majorityOf(length)} of its ${count(length, "member")}.`;
  });
  if (needs.length > 1 && new Set(needs).size === 1) return `Each database ${needs[0]}`;
  return keys.map((key, index) => `${DATABASE_NAMES[key]} ${needs[index]}`).join(" ");
}

function membersTable(site: Site, keys: readonly DatabaseKey[]): Markup {
  const voters = site.members.filter((member) => keys.some((key) => membersOf(site, key).includes(member)));
  const members = voters.map(({ name, host, serves, addresses }) => {
    const cells = keys.map((key) => markup`<td><code>${serves.includes(key) ? addresses[key] : "none"}</code></td>`);
    return markup`<tr><th>${name}</th><td><code>${loginOf(host)}</code></td>${cells}</tr>`;
  });
  const paths = (title: string, field: "file" | "logFile"): Markup => {
    const cells = keys.map(
      (key) => markup`<td>${forMembers(site, key, ({ databases }) => databases[key][field])}</td>`,
    );
    return markup`<tr><th>${title}</th>${cells}</tr>`;
  };
  return markup`<table><tr><th>member</th><th>host</th>${keys.map((key) => markup`<th>${DATABASE_NAMES[key]} (Raft)</th>`)}</tr>
${members}</table><table>${paths("files", "file")}${paths("logs", "logFile")}</table>`;
}

function loginOf(host: RunnerSpec): string {
  if (host.kind !== "ssh") return { local: "this machine", pod: "through its pod", none: "" }[host.kind];
  const port = host.port === undefined ? "" : ` -p ${host.port}`;
  return `ssh${port} ${quoted(host.user === undefined ? host.host : `${host.user}@${host.host}`)}`;
}

function situations({ backups }: Site): (readonly [when: string, command: string])[] {
  return [
    ["Something seems wrong. Get a read-only diagnosis and advice.", "ovnha doctor"],
    ["A member is down or hung, disks were wiped, or there is no leader.", "ovnha recover"],
    ["A lost host blocks recovery. Power the host off, and keep it off.", "ovnha recover --stopped MEMBER"],
    ["A member has a new host or disk. Correct the site file first.", "ovnha replace MEMBER"],
    [
      "Rows were deleted. Try ovnha undelete first: a restore loses newer changes.",
      `ovnha restore ${quoted(backups ?? "BACKUPS")}`,
    ],
    ["A host must reboot. Reboot only after this command succeeds.", "ovnha gate MEMBER --wait --hold"],
  ];
}

const NEVER: readonly (readonly [rule: string, reason: string])[] = [
  ["Never stop or reboot a member while another one is down or catching up.", "The cluster may lose its quorum."],
  ["Never delete a database file, or replace it with a copy.", "It may be the only one with the latest changes."],
  ["Never start a member without its file.", "It may bootstrap a new, empty cluster that clients then use."],
  ["Never use cluster/kick or cluster/leave to regain a quorum.", "Both need a quorum, and cannot be undone."],
  ["Never create a new cluster while an old member can still start.", "That causes a split brain."],
  ["Never restart ovn-controller, a relay or Open vSwitch during the outage.", "Working flows could be lost."],
];
