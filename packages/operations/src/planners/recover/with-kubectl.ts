/** The steps of a plan as lines for the shell of a person who has only kubectl. The pods that reach the files have the tools. */
import { baseName, type Command, DATABASE_NAMES, folderOf, HERE } from "@ovnha/cluster/internal/core";
import type { Action, Check, Proof, ServerRef, Step } from "../../plan/step.ts";
import { actionText, commandText, folderCommand } from "../../plan/text.ts";

/** For each member, the words before the `--` of a `kubectl exec`: where its files are, and where its servers are reached. */
export type Execs = ReadonlyMap<string, { readonly files: Command; readonly tools: Command }>;

type Of<K extends Action["kind"]> = Extract<Action, { readonly kind: K }>;

const WAIT_S = 300;

const MOVE = '[ ! -e "$2" ] || { echo "$2 exists"; exit 1; }; mv "$1" "$2"';
const MOVE_IF_THERE = `[ -e "$1" ] || exit 0; ${MOVE}`;
const RECEIVE =
  'umask 077; cat >"$1"; [ -s "$1" ] && [ "$(cksum <"$1")" = "$2" ] || { rm "$1"; echo "the copy differs"; exit 1; }';
const CONVERT =
  'if ovsdb-tool db-is-clustered "$1"; then ovsdb-tool cluster-to-standalone "$2" "$1"; else cp "$1" "$2"; fi; ovsdb-tool compact "$2"';
const CREATE = 'ovsdb-tool create "$1" "$2" && ovsdb-tool compact "$1"';
/** ovsdb-tool makes only a cluster of one member at index 1. A compacted file has the schema in line 2, and the rows in line 4. */
const FINISH = [
  `set -e; { printf %s "$3"; sed -n "2s/$/,/p;4p" "$1" | tr -d "\\n"; echo "]}"; } >"$2.1"; echo "$4" >"$2.2"`,
  'for r in "$2.1" "$2.2"; do echo "OVSDB CLUSTER $(wc -c <"$r") $(sha1sum <"$r" | cut -c-40)"; cat "$r"; done >"$2"',
  'ovsdb-tool check-cluster "$2"',
].join("; ");
const REFILL = '[ -n "$(ls "$1")" ] || install -m 644 "$2" "$3"';
/** The id in the file is that of another pod's namespace, so ovn-appctl would not find the socket by itself. */
const NORTHD = 'ovn-appctl -t "$1/ovn-northd.$(cat "$1/ovn-northd.pid").ctl" "$2"';

const script = (text: string, ...args: readonly string[]): string[] => ["sh", "-c", text, "ovnha", ...args];
/** Where a pod has a file of the work folder. */
const inPod = (path: string): string => `/tmp/${baseName(path)}`;

/** The usual titles name files of this machine, and comparisons that only ovnha makes. */
function titleOf({ title, do: [first] }: Step): string {
  if (first?.kind === "convert" && first.schema === undefined)
    return `Extract the ${DATABASE_NAMES[first.database]} data into ${inPod(first.to)}`;
  if (first?.kind === "create-cluster")
    return `Create a new ${DATABASE_NAMES[first.database]} database file for each member`;
  return title;
}

export class WithKubectl {
  readonly #execs: Execs;
  /** The member in whose pod the new files are made. */
  readonly #maker: string;
  readonly #folders = new Set<string>();

  constructor(execs: Execs, steps: readonly Step[]) {
    this.#execs = execs;
    const actions = steps.flatMap((step) => step.do);
    this.#maker = actions.flatMap((one) => (one.kind === "fetch" || one.kind === "put" ? [one.at] : []))[0] ?? HERE;
  }

  /** Returns a step with its `lines`. Call it in the order of the steps: a folder is made only once. */
  translate(step: Step): Step & { readonly lines: readonly string[] } {
    // The work folder of this machine is not used.
    const before = step.before.filter((check) => !("at" in check) || check.at !== HERE);
    return { ...step, title: titleOf(step), before, lines: this.#linesOf(step) };
  }

  /** Returns the actions of a step, and then the commands that wait for its result. Each command begins with "$ ". */
  #linesOf(step: Step): string[] {
    const lines = step.do.flatMap((action) => this.#commands(action)?.map((line) => `$ ${line}`) ?? actionText(action));
    return [...lines, ...step.after.flatMap((check) => this.#waits(check)).map((line) => `$ ${line}`)];
  }

  #on(at: string, words: readonly string[], where: "files" | "tools" = "files", ...options: readonly string[]): string {
    const exec = this.#execs.get(at)?.[where];
    return commandText(exec === undefined ? words : [...exec, ...options, "--", ...words]);
  }

  /** Undefined: the usual text says it. */
  #commands(action: Action): string[] | undefined {
    const maker = this.#maker;
    switch (action.kind) {
      case "run":
        return [this.#on(action.at, action.command, action.tools === true ? "tools" : "files")];
      case "folder": {
        const line = this.#on(action.at, folderCommand(action.path));
        if (this.#folders.has(line)) return [];
        this.#folders.add(line);
        return [line];
      }
      case "move":
        return [this.#on(action.at, script(action.required === true ? MOVE : MOVE_IF_THERE, action.from, action.to))];
      case "remove":
        return [this.#on(action.at, ["rm", "-f", action.path])];
      case "fetch": {
        const copy = inPod(action.to);
        const onward = action.at === maker ? [] : [this.#send(action.at, copy, maker, copy)];
        return [this.#on(action.at, ["cp", action.from, copy]), ...onward];
      }
      case "put": {
        const { at, to, owner, mode } = action;
        const from = inPod(action.from);
        const install = ["install", "-o", owner.user, "-g", owner.group, "-m", `0${mode.toString(8)}`, from, to];
        return [...(at === maker ? [] : [this.#send(maker, from, at, from)]), this.#on(at, install)];
      }
      case "convert": {
        if (action.schema !== undefined) return [this.#on(maker, script(CREATE, inPod(action.to), action.from))];
        const from = inPod(action.from);
        const isFetched = action.expect.sha256 === undefined;
        const convert = this.#on(maker, script(CONVERT, from, inPod(action.to)));
        return [
          ...(isFetched ? [] : [this.#send(HERE, action.from, maker, from)]),
          `${convert}   # needs Open vSwitch 2.17.7, 3.0.5, 3.1.2 or later (older versions can empty set columns)`,
        ];
      }
      case "create-cluster":
        return this.#finish(action);
      case "join-cluster": {
        const { cid, to, database, address, remotes } = action;
        const join = ["ovsdb-tool", `--cid=${cid}`, "join-cluster", inPod(to), DATABASE_NAMES[database], address];
        return [this.#on(maker, [...join, ...remotes])];
      }
      case "northd":
        return [this.#on(action.at, script(NORTHD, action.folder, action.verb), "tools")];
      case "reset":
        return action.places.flatMap((at) => action.commands.map((command) => this.#on(at, command)));
      case "refill":
        return action.members.map((at) =>
          this.#on(at, script(REFILL, folderOf(action.file), action.template, action.file)),
        );
      case "prove":
        return this.#prove(action.proof);
      default:
        return undefined;
    }
  }

  /** A broken connection can cut the input of `kubectl exec` without an error, so the checksums are compared. */
  #send(from: string, path: string, to: string, target: string): string {
    const read = from === HERE ? commandText(["gzip", "-dcf", path]) : this.#on(from, ["cat", path]);
    const sum = from === HERE ? `${read} | cksum` : this.#on(from, script('cksum <"$1"', path));
    return `${read} | ${this.#on(to, script(RECEIVE, target), "files", "--stdin")} "$(${sum})"`;
  }

  #finish(action: Of<"create-cluster">): string[] | undefined {
    const { database, from, to, address, cid, sid, electionTimerMs, finished } = action;
    if (finished === undefined) return undefined;
    const header = JSON.stringify({
      name: DATABASE_NAMES[database],
      cluster_id: cid,
      server_id: sid,
      local_address: address,
      prev_term: 1,
      prev_index: finished.index,
      prev_eid: finished.entryId,
      prev_election_timer: electionTimerMs,
      prev_servers: finished.servers,
    });
    // check-cluster refuses a file without a log entry.
    const entry = JSON.stringify({ term: 1, index: finished.index + 1 });
    return [
      this.#on(this.#maker, script(FINISH, inPod(from), inPod(to), `${header.slice(0, -1)},"prev_data":[`, entry)),
    ];
  }

  #prove(proof: Proof): string[] | undefined {
    if (proof.type === "write") return proof.servers.map((server) => this.#wait(server));
    if (proof.type === "loaded") return proof.servers.map((server) => this.#dump(server));
    if (proof.type === "rows") return [this.#dump(proof.server)];
    if (proof.type === "pods") {
      // Without its last two words, the command still has the context and the namespace.
      const kubectl = [...this.#execs.values()][0]?.files.slice(0, -2) ?? ["kubectl"];
      return [`${commandText([...kubectl, "get", "pods", `--selector=${proof.selector}`])}   # until all are Ready`];
    }
    if (proof.type !== "northd") return undefined;
    const { member, remotes, toolPrefix } = proof.nb;
    const options = [`--db=${remotes[0]}`, "--no-leader-only", `--timeout=${WAIT_S}`, "--wait=sb"];
    return [this.#on(member, [...toolPrefix, "ovn-nbctl", ...options, "sync"], "tools")];
  }

  #dump({ member, databaseName, remotes, toolPrefix }: ServerRef): string {
    const rows = databaseName === DATABASE_NAMES.nb ? ["Logical_Switch", "name"] : ["Datapath_Binding", "tunnel_key"];
    const dump = [...toolPrefix, "ovsdb-client", "dump", remotes[0] ?? "", databaseName, ...rows];
    return `${this.#on(member, dump, "tools")}   # all of your switches must be listed`;
  }

  #waits(check: Check): string[] {
    if (check.kind === "connected") return [this.#wait(check.server)];
    return check.kind === "majority" || check.kind === "together" ? check.servers.map((one) => this.#wait(one)) : [];
  }

  #wait({ member, databaseName, remotes, toolPrefix }: ServerRef): string {
    const wait = ["ovsdb-client", `--timeout=${WAIT_S}`, "wait", remotes[0] ?? "", databaseName, "connected"];
    return this.#on(member, [...toolPrefix, ...wait], "tools");
  }
}
