/** Parts of plans in words: commands as a shell reads them, actions and conditions. */
import { type Command, DATABASE_NAMES, HERE } from "@ovnha/cluster/internal/core";
import { formatBytes } from "@ovnha/client/util/format-bytes";
import { plural } from "@ovnha/client/util/plural";
import type { Condition } from "./condition.ts";
import type { Action, Check, Proof, ServerRef } from "./step.ts";

/** A command for people, with arguments quoted as POSIX shells read them (XCU §2.2; `$'…'` since Issue 8). */
export function commandText(command: Command | readonly string[]): string {
  return command.map(quote).join(" ");
}

/** Quotes a word for a shell, if it needs that. */
export function quote(word: string): string {
  if (/^[A-Za-z0-9_@%+:,./=-]+$/.test(word)) return word;
  if (!CONTROL.test(word)) return `'${word.replaceAll("'", `'\\''`)}'`;
  return `$'${visible(word.replace(/[\\']/g, (character) => `\\${character}`))}'`;
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: these are what is looked for.
const CONTROL = /[\u0000-\u001f\u007f-\u009f]/;

/** Shows control characters as escapes, so that a name can neither break a line nor control a terminal. */
export function visible(text: string): string {
  if (!CONTROL.test(text)) return text;
  return [...text]
    .map((character) => {
      if (!CONTROL.test(character)) return character;
      if (character === "\n") return "\\n";
      return `\\x${(character.codePointAt(0) ?? 0).toString(16).padStart(2, "0")}`;
    })
    .join("");
}

/** A place for people. */
export function placeText(at: string): string {
  return at === HERE ? "here" : `on ${at}`;
}

/** What an action does, in the words of a shell if it has some; `execute` itself uses no shell. */
export function actionText(action: Action): string {
  const line = (at: string, words: readonly string[], note = ""): string =>
    `${at === HERE ? "" : `[${at}] `}$ ${commandText(words)}${note === "" ? "" : `   # ${note}`}`;
  switch (action.kind) {
    case "run":
      return line(action.at, action.command);
    case "folder":
      return line(action.at, folderCommand(action.path));
    case "move":
      return line(action.at, ["mv", "-n", action.from, action.to], "if it exists");
    case "remove":
      return line(action.at, ["rm", "-f", action.path]);
    case "put": {
      const { owner, mode, from, to } = action;
      const how = ["install", "-o", owner.user, "-g", owner.group, "-m", `0${mode.toString(8)}`];
      return `${line(action.at, how)} <local file: ${commandText([from])}> ${commandText([to])}   # SHA-256 verified`;
    }
    case "fetch":
      return `${line(action.at, ["cat", action.from])} > <local file: ${commandText([action.to])}>   # checksum verified`;
    case "convert":
      if (action.schema !== undefined)
        return line(
          HERE,
          ["ovsdb-tool", "create", action.to, action.from],
          `built in, with the schema on ${action.schema.at}`,
        );
      return line(
        HERE,
        ["ovsdb-tool", "cluster-to-standalone", action.to, action.from],
        "built in; run manually only with Open vSwitch 2.17.7, 3.0.5, " +
          "3.1.2 or later (older versions can empty set columns)",
      );
    case "northd":
      return line(
        action.at,
        ["ovn-appctl", "-t", "ovn-northd", action.verb],
        action.verb === "resume"
          ? "only when memory/show has the cells of the site's Northbound"
          : "pause standby instances first",
      );
    case "create-cluster": {
      if (action.finished !== undefined)
        return `write ${commandText([action.to])}: server ${action.sid} at ${action.address}, one of ${Object.keys(action.finished.servers).length} in cluster ${action.cid}, at log index ${action.finished.index}   # built in; ovsdb-tool has no such command`;
      const timer = action.electionTimerMs === undefined ? [] : [`--election-timer=${action.electionTimerMs}`];
      return line(
        HERE,
        ["ovsdb-tool", ...timer, "create-cluster", action.to, action.from, action.address],
        `built in, as server ${action.sid} of cluster ${action.cid}; every value is verified`,
      );
    }
    case "join-cluster": {
      const { cid, sid, to, database, address, remotes } = action;
      const words = ["ovsdb-tool", `--cid=${cid}`, "join-cluster", to, DATABASE_NAMES[database], address, ...remotes];
      return line(HERE, words, `built in, as server ${sid}`);
    }
    case "backup":
      return `back up ${action.databases.map((key) => `${DATABASE_NAMES[key]} from ${(action.remotes[key] ?? []).join(",")}`).join("; ")}`;
    case "prove":
      return proofText(action.proof);
    case "reset":
      return action.commands.map((command) => line(action.places.join(", "), command)).join("; ");
    case "refill":
      return line(
        action.members.join(", "),
        ["cp", "-n", action.template, action.file],
        "from the pod, if the directory is empty",
      );
    case "tell":
    case "by hand":
      return `manual step: ${action.text}`;
    default:
      return action satisfies never;
  }
}

function proofText(proof: Proof): string {
  switch (proof.type) {
    case "write":
      return (
        `check that ${checkText({ kind: "together", servers: proof.servers, cid: undefined })}, ` +
        "then write the test key ovnha-probe"
      );
    case "loaded":
    case "rows": {
      const servers = proof.type === "loaded" ? proof.servers : [proof.server, ...(proof.others ?? [])];
      return `count the rows on ${servers.map(({ member }) => member).join(", ")}, and compare them with the source   # built in`;
    }
    case "northd":
      return `[${proof.nb.member}] $ ovn-nbctl --no-leader-only --wait=sb sync   # built in`;
    case "pods":
      return `$ ${commandText(["kubectl", "get", "pods", "--all-namespaces", `--selector=${proof.selector}`])}`;
    case "ping":
      return `$ ${commandText(proof.command)}`;
    default:
      return proof satisfies never;
  }
}

export const serverText = (server: ServerRef): string => `${server.member}'s ${server.databaseName}`;

export function checkText(check: Check): string {
  switch (check.kind) {
    case "observed":
      return conditionText(check.condition);
    case "gate":
      return (
        "all databases have stayed healthy for a while and keep their quorum without " +
        `${check.member}${check.accept === undefined ? "" : ` (accepted: ${check.accept.join(", ")})`}`
      );
    case "reachable":
      return `ovnha can run commands ${placeText(check.at)}`;
    case "space":
      return `${check.path} ${placeText(check.at)} has ${formatBytes(check.bytes)} free`;
    case "writable":
      return `${check.path} ${placeText(check.at)} is writable`;
    case "no rows":
      return (
        `${check.path} ${placeText(check.at)} contains ` +
        `${check.atMost === undefined ? "no rows" : `at most ${plural(check.atMost, "row")}`} written by clients`
      );
    case "copied":
      return `${check.path} ${placeText(check.at)} has not changed since it was copied`;
    case "placed":
      return `${check.path} exists ${placeText(check.at)}`;
    case "unlocked":
      return `no server has ${check.path} open ${placeText(check.at)}`;
    case "lost":
      return (
        `${[...new Set(check.servers.map(({ databaseName }) => databaseName))].join()} is unavailable on ` +
        `${check.servers.map(({ member }) => member).join(", ")}${check.acceptedUntilMs === undefined ? "" : ` (not required before ${new Date(check.acceptedUntilMs).toISOString()})`}`
      );
    case "silent":
      return `${serverText(check.server)} is not responding`;
    case "connected":
      return `${serverText(check.server)} is connected${check.cid === undefined ? "" : ` to cluster ${check.cid}`}`;
    case "majority":
      return `a majority of ${check.servers.map(({ member }) => member).join(", ")} is connected to cluster ${check.cid}`;
    case "together":
      return (
        `${check.servers.map(({ member }) => member).join(", ")} ${check.servers.length === 1 ? "is" : "are"} ` +
        `connected to ${check.cid === undefined ? "one cluster" : `cluster ${check.cid}`}, ` +
        "with one leader and the same log index"
      );
    case "forgotten":
      return `${check.server.member} no longer lists server ${check.sid}`;
    default:
      return check satisfies never;
  }
}

export function conditionText(condition: Condition): string {
  const { database } = condition;
  switch (condition.type) {
    case "one-leader":
      return `${database} has a quorum and a leader that a majority follows`;
    case "leads":
      return `${condition.member} is the ${database} leader`;
    case "follows":
      return `a member other than ${condition.member} is the ${database} leader`;
    case "no-leader":
      return `${database} has no leader`;
    case "spare":
      return `${database} keeps its quorum without ${condition.member}`;
    case "answers":
      return `the ${database} server on ${condition.member} is responding`;
    case "unheard":
      return `no member is receiving messages from server ${condition.server.replace("@", " at ")}`;
    case "has-file":
      return `${condition.member} has a usable database file with server ID ${condition.serverId}`;
    case "same-cluster":
      return `${condition.member} has not joined or bootstrapped a different ${database} cluster`;
    case "no-newer-file":
      return (
        `the ${database} Raft log on ${condition.member} is not ahead of ` +
        `${condition.than === undefined ? `index ${condition.index}` : `the log on ${condition.than}`}`
      );
    case "quorum-without":
      return `${database} has a quorum without server ${condition.server.replace("@", " at ")}`;
    case "tolerance":
      return `${database} tolerates ${plural(condition.least, "failure")}`;
    case "caught-up":
      return `${condition.member} is a member of ${database} and has caught up with the leader`;
    case "others-live":
      return `all other members of ${database} are up`;
    case "absent":
      return `server ${condition.server.replace("@", " at ")} is no longer in the ${database} Raft configuration`;
    case "silent":
      return `the leader and a second observer report that server ${condition.server.replace("@", " at ")} is not responding`;
    case "timer":
      return `the election timer of ${database} is ${condition.ms} ms on all members`;
    case "staying":
      return `${condition.member} is a member and is not leaving`;
    case "no-change-under-way":
      return `no membership or election timer change is in progress in ${database}`;
    case "stopped":
      return `the ${database} server on ${condition.member} is stopped`;
    case "healthy":
      return `${database} is healthy`;
    default:
      return condition satisfies never;
  }
}

/** The init container of a pod must be able to read the folders of plans, whose names begin with a dot there. */
export function folderCommand(path: string): string[] {
  return ["mkdir", "-p", "-m", path.includes("/.ovnha-") ? "0755" : "0700", path];
}

/** What else an undo costs, if its plan has given up a cluster that wiped members had created. */
export function accidentText(accidental: readonly string[] = []): string {
  return accidental.length === 0
    ? ""
    : ". An undo also brings back the cluster that was bootstrapped on wiped disks. " +
        "A chassis that accepts that cluster drops its flows, as Kube-OVN nodes do";
}
