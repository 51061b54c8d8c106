/** Parts of plans in words: commands as a shell reads them, actions and conditions. */
import { type Command, DATABASE_NAMES, HERE } from "@ovnha/cluster/core";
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
      return `${line(action.at, how)} <from here: ${commandText([from])}> ${commandText([to])}   # SHA-256 compared`;
    }
    case "fetch":
      return `${line(action.at, ["cat", action.from])} > <here: ${commandText([action.to])}>   # hashes compared`;
    case "convert":
      return line(
        HERE,
        ["ovsdb-tool", "cluster-to-standalone", action.to, action.from],
        "built in; by hand only with 2.17.7, 3.0.5, 3.1.2 or later, because older releases can empty sets",
      );
    case "northd":
      return line(
        action.at,
        ["ovn-appctl", "-t", "ovn-northd", action.verb],
        action.verb === "resume" ? "only when nb-connection-status says connected" : "",
      );
    case "create-cluster": {
      if (action.finished !== undefined)
        return `write ${commandText([action.to])}: server ${action.sid} at ${action.address}, one of ${Object.keys(action.finished.servers).length} in cluster ${action.cid}, at log index ${action.finished.index}   # built in; ovsdb-tool has no such command`;
      const timer = action.electionTimerMs === undefined ? [] : [`--election-timer=${action.electionTimerMs}`];
      return line(
        HERE,
        ["ovsdb-tool", ...timer, "create-cluster", action.to, action.from, action.address],
        `built in, as server ${action.sid} of cluster ${action.cid}; every value is compared`,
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
        "from the pod, if the folder is empty",
      );
    case "tell":
    case "by hand":
      return `by hand: ${action.text}`;
    default:
      return action satisfies never;
  }
}

function proofText(proof: Proof): string {
  switch (proof.type) {
    case "write":
      return `${checkText({ kind: "together", servers: proof.servers, cid: undefined })}; then a write to the key ovnha-probe`;
    case "rows":
      return `count the rows on ${proof.server.member}, and compare them with the source   # built in`;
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
      return `all databases have been healthy for a settle time, and keep their quorum without ${check.member}${check.accept === undefined ? "" : ` (accepted: ${check.accept.join(", ")})`}`;
    case "reachable":
      return `commands run ${placeText(check.at)}`;
    case "space":
      return `${check.path} has ${check.bytes} bytes free, ${placeText(check.at)}`;
    case "writable":
      return `${check.path} can be written, ${placeText(check.at)}`;
    case "no rows":
      return `clients have stored ${check.atMost === undefined ? "nothing" : `at most ${check.atMost} rows`} in ${check.path}, ${placeText(check.at)}`;
    case "copied":
      return `${check.path} has not changed since it was fetched, ${placeText(check.at)}`;
    case "placed":
      return `${check.path} exists, ${placeText(check.at)}`;
    case "unlocked":
      return `no server has ${check.path} open, ${placeText(check.at)}`;
    case "lost":
      return `${[...new Set(check.servers.map(({ databaseName }) => databaseName))].join()} does not work on ${check.servers.map(({ member }) => member).join(", ")}${check.acceptedUntilMs === undefined ? "" : `, or it is before ${new Date(check.acceptedUntilMs).toISOString()}`}`;
    case "silent":
      return `${serverText(check.server)} does not answer`;
    case "connected":
      return `${serverText(check.server)} is connected${check.cid === undefined ? "" : ` to cluster ${check.cid}`}`;
    case "majority":
      return `most of ${check.servers.map(({ member }) => member).join(", ")} are connected to cluster ${check.cid}`;
    case "together":
      return `${check.servers.map(({ member }) => member).join(", ")}: connected to one cluster${check.cid === undefined ? "" : `, ${check.cid}`}, one leader, equal index`;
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
      return `${condition.member} leads ${database}`;
    case "follows":
      return `another member than ${condition.member} leads ${database}`;
    case "no-leader":
      return `${database} has no leader`;
    case "spare":
      return `${database} has a majority without ${condition.member}`;
    case "answers":
      return `${condition.member}'s server of ${database} answers`;
    case "unheard":
      return `no member hears ${condition.server.replace("@", " at ")}`;
    case "has-file":
      return `${condition.member} has a usable file of server ${condition.serverId}`;
    case "same-cluster":
      return `${condition.member} has not become a member of another cluster of ${database}`;
    case "no-newer-file":
      return `${condition.member} has no log of ${database} that is newer than ${condition.than === undefined ? `index ${condition.index}` : `that of ${condition.than}`}`;
    case "quorum-without":
      return `${database} has a quorum without ${condition.server.replace("@", " at ")}`;
    case "tolerance":
      return `${condition.least} more may fail in ${database}`;
    case "caught-up":
      return `${condition.member} is a member of ${database} and has all entries`;
    case "others-live":
      return `all other members of ${database} are live`;
    case "absent":
      return `no member of ${database} lists ${condition.server.replace("@", " at ")}`;
    case "silent":
      return `the leader and another source report ${condition.server.replace("@", " at ")} as silent`;
    case "timer":
      return `the election timer of ${database} is ${condition.ms} ms on all members`;
    case "staying":
      return `${condition.member} is a member and is not leaving`;
    case "no-change-under-way":
      return `no member or timer of ${database} is being changed`;
    case "stopped":
      return `${condition.member}'s server of ${database} is stopped`;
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
    : "; it also puts the accidental cluster back, and a chassis that accepts that one drops its flows, as Kube-OVN's do";
}
