/** Calls ovsdb-tool(1). It checks the exit status and the result, because the program exits with 0 for some failures. */
import { appliesSchemaChanges } from "@ovnha/dbfile/internal/core";
import { type Json, parseJsonExact, stringifyJson } from "@ovnha/client/core";
import { BackupError } from "../../error.ts";
import { makeFile, plain } from "./new-file.ts";
import { ToolRunner } from "./run-tool.ts";
import type { CallOptions, CheckResult, OfflineTransaction, OvsdbTool, ToolOptions } from "./types.ts";

/** The limit of Linux for one argument (MAX_ARG_STRLEN), without the final zero byte. */
const ARGUMENT_BYTES_MAX = 128 * 1024 - 1;
/** How `show-log` prints a schema in a log entry. The schema of the snapshot is `prev_schema`. */
const SCHEMA_CHANGE = /^ schema: /m;

const LEFT = /^(.*): record \d+ (?:shows that the server left the cluster|indicates server has left the cluster)/;

/** Returns the engine that runs the program. */
export function programTool(options: ToolOptions): OvsdbTool {
  const tool = new ToolRunner(options);
  const optional = async (args: readonly string[], call?: CallOptions): Promise<string | undefined> =>
    (await tool.text(args, call)) || undefined;

  /** Creates a file, and checks that it is a database of this kind and name. */
  const newDatabase = <T>(
    target: string,
    kind: "standalone" | "clustered",
    call: CallOptions | undefined,
    make: (partial: string) => Promise<T>,
    name?: string,
  ): Promise<T> =>
    makeFile(tool, target, async (partial) => {
      const made = await make(partial);
      const is = await tool.attempt([`db-is-${kind}`, plain(partial)], call);
      const found = is.exitCode === 0 ? await tool.text(["db-name", plain(partial)], call) : undefined;
      if (found === undefined || found === "" || (name !== undefined && found !== name))
        throw new BackupError(
          "TOOL_FAILED",
          `ovsdb-tool reported success, but ${target} is not a ${kind} database${name === undefined ? "" : ` ${name}`}`,
          {
            remedy: "check whether the source file is from a server that never joined its cluster",
          },
        );
      return made;
    });

  const transaction = async (
    subcommand: "query" | "transact",
    { file, database, operations, rbacRole }: OfflineTransaction,
    call?: CallOptions,
  ): Promise<readonly unknown[]> => {
    const role = rbacRole === undefined ? [] : [`--rbac-role=${rbacRole}`];
    const json = stringifyJson([database, ...operations] as Json);
    const bytes = Buffer.byteLength(json);
    if (bytes > ARGUMENT_BYTES_MAX)
      throw new BackupError(
        "LIMIT",
        `the transaction has ${bytes} bytes of JSON, but ovsdb-tool accepts at most ${ARGUMENT_BYTES_MAX}`,
        {
          path: file,
          remedy: "split it into several transactions, or send it to an ovsdb-server that serves the file",
        },
      );
    const text = await tool.text([...role, subcommand, plain(file), json], call);
    const results = resultsOf(file, text);
    const wrong = results.findIndex((result) => typeof result === "object" && result !== null && "error" in result);
    if (wrong === -1) return results;
    throw refused(file, wrong < operations.length ? `operation ${wrong}` : "the commit", results[wrong]);
  };

  /** @throws BackupError `UNSUPPORTED` if this ovsdb-tool would silently lose values of the file */
  const refuseSchemaChange = async (source: string, call: CallOptions | undefined): Promise<void> => {
    const { version } = await tool.version(call);
    if (/^\d+\.\d+\.\d+/.test(version) && appliesSchemaChanges(version)) return;
    if (!SCHEMA_CHANGE.test(await tool.text(["show-log", plain(source)], call))) return;
    throw new BackupError(
      "UNSUPPORTED",
      `${source}: the schema was changed within this log, and ovsdb-tool ${version} would silently empty sets and maps`,
      {
        path: source,
        remedy:
          "copy the file to this machine and use the native engine, or install ovsdb-tool 2.17.7, 3.0.5, 3.1.2 or newer",
      },
    );
  };

  return {
    engine: "ovsdb-tool",
    version: (call) => tool.version(call),

    create: ({ target, schema }, call) =>
      newDatabase(
        target,
        "standalone",
        call,
        async (partial) => void (await tool.text(["create", plain(partial), plain(schema)], call)),
      ),

    createCluster: ({ target, contents, localAddress, electionTimerMs }, call) =>
      newDatabase(target, "clustered", call, async (partial) => {
        const timer = electionTimerMs === undefined ? [] : [`--election-timer=${electionTimerMs}`];
        await tool.text([...timer, "create-cluster", plain(partial), plain(contents), localAddress], call);
      }),

    joinCluster: ({ target, database, localAddress, remoteAddresses, clusterId, serverId }, call) =>
      newDatabase(
        target,
        "clustered",
        call,
        async (partial) => {
          if (remoteAddresses.length === 0)
            throw new BackupError("ARGUMENT", "joining needs the address of at least one member");
          const ids = [
            ...(clusterId === undefined ? [] : [`--cid=${clusterId}`]),
            ...(serverId === undefined ? [] : [`--sid=${serverId}`]),
          ];
          await tool.text([...ids, "join-cluster", plain(partial), database, localAddress, ...remoteAddresses], call);
        },
        database,
      ),

    compact: ({ target, source }, call) =>
      newDatabase(
        target,
        "standalone",
        call,
        async (partial) => void (await tool.text(["compact", plain(source), plain(partial)], call)),
      ),

    convert: ({ target, source, schema }, call) =>
      newDatabase(
        target,
        "standalone",
        call,
        async (partial) => void (await tool.text(["convert", plain(source), plain(schema), plain(partial)], call)),
      ),

    clusterToStandalone: async ({ target, source }, call) => {
      await tool.needs("cluster-to-standalone", call);
      const name = await tool.text(["db-name", plain(source)], call);
      const cid = await tool.attempt(["db-cid", plain(source)], call);
      if (cid.exitCode === 2)
        throw new BackupError("TOOL_FAILED", `${source} has no data, because its server never joined a cluster`, {
          path: source,
          remedy: "use the file of another member",
        });
      await refuseSchemaChange(source, call);
      await newDatabase(
        target,
        "standalone",
        call,
        async (partial) => void (await tool.text(["cluster-to-standalone", plain(partial), plain(source)], call)),
        name,
      );
      const { removed, notices } = checked(await tool.attempt(["check-cluster", plain(source)], call));
      return { notices: removed.length === 0 ? [] : notices };
    },

    needsConversion: async ({ file, schema }, call) => {
      const answer = await tool.text(["needs-conversion", plain(file), plain(schema)], call);
      if (answer === "yes" || answer === "no") return answer === "yes";
      throw new BackupError(
        "TOOL_FAILED",
        `ovsdb-tool needs-conversion printed unexpected output: ${JSON.stringify(answer)}`,
      );
    },
    databaseName: (file, call) => tool.text(["db-name", plain(file)], call),
    databaseVersion: (file, call) => optional(["db-version", plain(file)], call),
    databaseCksum: (file, call) => optional(["db-cksum", plain(file)], call),
    clusterId: async (file, call) => {
      const result = await tool.attempt(["db-cid", plain(file)], call);
      if (result.exitCode === 0) return result.stdout.trim();
      if (result.exitCode === 2) return undefined;
      throw tool.failed(["db-cid"], result);
    },
    serverId: (file, call) => tool.text(["db-sid", plain(file)], call),
    localAddress: (file, call) => tool.text(["db-local-address", plain(file)], call),
    isClustered: (file, call) => tool.question(["db-is-clustered", plain(file)], call),
    isStandalone: (file, call) => tool.question(["db-is-standalone", plain(file)], call),
    schemaName: (schema, call) => tool.text(["schema-name", plain(schema)], call),
    schemaVersion: (schema, call) => optional(["schema-version", plain(schema)], call),
    schemaCksum: (schema, call) => optional(["schema-cksum", plain(schema)], call),
    checkCluster: async (files, call) => {
      if (files.length === 0) throw new BackupError("ARGUMENT", "no file was given");
      return checked(await tool.attempt(["check-cluster", ...files.map(plain)], call));
    },
    showLog: ({ file, more = 0 }, call) =>
      tool.text([...Array<string>(more).fill("-m"), "show-log", plain(file)], call),
    compareVersions: ({ left, operator, right }, call) =>
      tool.question(["compare-versions", left, operator, right], call),
    query: (asked, call) => transaction("query", asked, call),
    transact: (asked, call) => transaction("transact", asked, call),

    fixCluster: async (files, call) => {
      await tool.needs("fix-cluster", call);
      return tool.text(["fix-cluster", ...files.map(plain)], call);
    },
    raftHeader: async (file, call) => {
      await tool.needs("db-raft-header", call);
      return tool.text(["db-raft-header", plain(file)], call);
    },
    rejoinCluster: async ({ target, header, localAddress, remoteAddresses }, call) => {
      await tool.needs("rejoin-cluster", call);
      await newDatabase(target, "clustered", call, async (partial) => {
        await tool.text(["rejoin-cluster", plain(partial), plain(header), localAddress, ...remoteAddresses], call);
      });
    },
  };
}

/** `query` and `transact` exit with 0 and print one object, not a list, if they refuse the whole transaction. */
function resultsOf(file: string, text: string): readonly unknown[] {
  let json: unknown;
  try {
    json = parseJsonExact(text);
  } catch (cause) {
    throw new BackupError(
      "TOOL_FAILED",
      `ovsdb-tool printed ${JSON.stringify(text.slice(0, 200))}, which is not valid JSON`,
      {
        path: file,
        cause,
      },
    );
  }
  if (Array.isArray(json)) return json;
  throw refused(file, "the transaction", json);
}

function refused(file: string, what: string, answer: unknown): BackupError {
  const { error, details } = (answer ?? {}) as { error?: unknown; details?: unknown };
  const reason = details === undefined ? String(error) : `${String(error)}: ${String(details)}`;
  const isName = /database name expected/.test(reason);
  return new BackupError("TOOL_FAILED", `${file}: ${what} failed: ${reason}`, {
    path: file,
    ...(isName ? { remedy: "use the name of the database in this file, which databaseName() returns" } : {}),
  });
}

/** Returns the result of `check-cluster`. It reports a removed member with exit status 0. */
function checked({
  exitCode,
  stdout,
  stderr,
}: {
  exitCode: number | undefined;
  stdout: string;
  stderr: string;
}): CheckResult {
  const notices = stdout.split("\n").filter((line) => line !== "");
  const removed = [...new Set(notices.flatMap((line) => LEFT.exec(line)?.[1] ?? []))].map((path) =>
    path.replace(/^\.\/(?=-)/, ""),
  );
  if (exitCode === 0) return { ok: true, notices, removed };
  const problem = stderr.replace(/^ovsdb-tool: /gm, "").trim() || `exit status ${exitCode ?? "none"}`;
  return { ok: false, problem, notices, removed };
}
