/** The steps of the one-page runbook for an operator without ovnha. They read, or start a server with its own file. */
import { kubectlOptions } from "@ovnha/cluster/internal";
import {
  DATABASE_NAMES,
  type DatabaseKey,
  type RunnerSpec,
  type Site,
  type SiteMember,
} from "@ovnha/cluster/internal/core";
import { quoted } from "../site/site.ts";
import { type Markup, markup } from "./markup.ts";

export function byHand(site: Site, keys: readonly DatabaseKey[]): Markup {
  const { pods, commandsAt, control, startAll } = site.profile;
  const each = (textOf: (member: SiteMember, key: DatabaseKey) => string): Markup[] => {
    const lines = keys.flatMap((key) => forMembers(site, key, (member) => textOf(member, key)));
    return [...new Map(lines.map((line) => [line.text, line])).values()];
  };
  const isInPods = site.members.some(({ tools }) => tools.kind === "pod");
  const files =
    pods !== undefined && site.members.some(({ serves }) => serves.length > 1)
      ? "both its files show"
      : "its file shows";
  return markup`<ol>
<li><b>Query every member</b>, ${isInPods ? "replacing POD with its pod name" : "on its host, as root"}:${each(podsCommand)}${each(statusCommand)}
Healthy: one cluster ID, one “Role: leader”, and “Status: cluster member” on a majority. Leave those members running.</li>
<li><b>Copy all members’ database files to another machine.</b> Read the logs. Fix full disks and network faults. If another operator has stopped members on purpose, a repair may be under way: ask them first.</li>
<li><b>Read the cluster IDs</b> of every member${site.members.some(({ host }) => host.kind !== "pod") && ", on its host"}. If one database’s files show different IDs, go to step 5:${each(clusterIdCommand)}</li>
<li><b>Start a stopped member only if ${files} an ID</b> and no old copy or disk image was restored. Run ${commandsAt === "here" ? "from your machine" : "on its host"}:${each(startCommand)}
${control === "together" && startAll.length > 0 && markup`If all members are stopped, and all meet that condition:<code>${chain(startAll)}</code>`}</li>
<li><b>Stop here if IDs differ, a file shows none, or step 1 shows no leader after a minute.</b> A manual repair can lose data. Get ovnha. It is one file: the executable for Linux, or ovnha.mjs for Node.js 26.15 or newer.</li></ol>`;
}

export function membersOf({ members }: Site, key: DatabaseKey): SiteMember[] {
  return members.filter(({ serves, relays = [] }) => serves.includes(key) && !relays.includes(key));
}

/** Returns one line if the texts differ at most by the name of the member, and otherwise one line for each member. */
export function forMembers(site: Site, key: DatabaseKey, textOf: (member: SiteMember) => string): Markup[] {
  const own = membersOf(site, key).map((member) => ({ name: member.name, text: textOf(member) }));
  // A name may also be part of another word, as m1 is of -m1.
  const forms = own.flatMap(({ name, text }) => [text, text.replaceAll(name, "MEMBER")]);
  const common = forms.find((form) => own.every(({ name, text }) => form.split("MEMBER").join(name) === text));
  if (common !== undefined) return common === "" ? [] : [markup`<code>${common}</code>`];
  return own.filter(({ text }) => text !== "").map(({ name, text }) => markup`<code>${text}  # ${name}</code>`);
}

function chain(commands: readonly (readonly string[])[]): string {
  return commands.map((words) => words.map(quoted).join(" ")).join(" && ");
}

function podsCommand({ tools }: SiteMember): string {
  if (tools.kind !== "pod") return "";
  const selector = tools.selector === undefined ? [] : [`--selector=${tools.selector}`];
  return chain([[tools.kubectl ?? "kubectl", "get", "pods", ...kubectlOptions(tools), ...selector, "-o", "wide"]]);
}

/** A command on a host is typed there. */
function commandAt(place: RunnerSpec, words: readonly string[]): string {
  if (place.kind !== "pod") return chain([words]);
  const container = place.container === undefined ? [] : ["-c", place.container];
  return chain([[place.kubectl ?? "kubectl", "exec", ...kubectlOptions(place), "POD", ...container, "--", ...words]]);
}

function statusCommand({ tools, databases }: SiteMember, key: DatabaseKey): string {
  const { toolPrefix, controlSocket } = databases[key];
  const appctl = [...toolPrefix, "ovs-appctl", "-T", "5", "-t", controlSocket];
  return commandAt(tools, [...appctl, "cluster/status", DATABASE_NAMES[key]]);
}

/** With grep, because a host whose servers run in containers does not have `ovsdb-tool`. */
function clusterIdCommand({ host, databases }: SiteMember, key: DatabaseKey): string {
  return commandAt(host, ["grep", "-a", "-m1", "-o", '"cluster_id":"[^"]*"', databases[key].file]);
}

function startCommand({ tools, databases }: SiteMember, key: DatabaseKey): string {
  const how =
    tools.kind === "pod" ? "Kubernetes starts the pod automatically" : "start it as the host does when it boots";
  return chain(databases[key].start) || `# ${how}`;
}
