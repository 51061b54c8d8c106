/** A command that changes a cluster, as a process on a terminal (script(1)): an answer, and Ctrl-C. */
import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type OvsdbCluster, SCHEMAS, startCluster, waitFor } from "@ovnha/testkit";
import { bundle } from "@ovnha/testkit/bundle";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { withoutFiles } from "../support/site-file.ts";

const PROGRAM = await bundle(new URL("brief-ovnha.ts", import.meta.url));
const CTRL_C = "\u0003";

class Session {
  readonly #child: ChildProcess;
  readonly ended: Promise<number | null>;
  text = "";

  constructor(args: readonly string[]) {
    const words = [process.execPath, PROGRAM, ...args];
    const line = words.map((word) => `'${word}'`).join(" ");
    this.#child = spawn("script", ["-qec", `stty cols 100 rows 30; exec ${line}`, "/dev/null"]);
    this.#child.stdout?.on("data", (bytes) => {
      this.text += String(bytes);
    });
    // What is typed after the end is lost.
    this.#child.stdin?.on("error", () => {});
    this.ended = new Promise((resolve) => this.#child.once("close", resolve));
  }

  async until(words: RegExp): Promise<void> {
    await waitFor(() => words.test(this.text), { what: String(words), deadlineMs: 30_000 }).catch((error: unknown) => {
      throw new Error(`${(error as Error).message}; it said: ${this.text}`);
    });
  }

  press(keys: string): void {
    this.#child.stdin?.write(keys);
  }
}

describe("on a terminal", () => {
  let cluster: OvsdbCluster;

  /** Stands in for the service manager, and restarts nothing: each start of it is a line of `begun`, with its process id. */
  const begun = (): string => read(join(cluster.dir, "begun"));
  const read = (file: string): string => (existsSync(file) ? readFileSync(file, "utf8") : "");

  beforeAll(async () => {
    cluster = await startCluster({ members: 3, schema: SCHEMAS.northbound });
  });
  afterAll(() => cluster?.[Symbol.asyncDispose]());

  /** A site whose restarts run a script. */
  const siteWith = (name: string, script: string): string[] => {
    const program = join(cluster.dir, name);
    writeFileSync(program, `#!/bin/sh\necho "$1 $$" >> ${cluster.dir}/begun\n${script}\n`, { mode: 0o755 });
    const members = cluster.members.map(({ remote, dir }, index) => ({
      name: `node${index}`,
      nb: { remote, control: join(dir, "ctl"), restart: [[program, `node${index}`]] },
      sb: false,
    }));
    const file = join(cluster.dir, `${name}.json`);
    writeFileSync(file, JSON.stringify({ ...withoutFiles(cluster.dir), members }), { mode: 0o600 });
    writeFileSync(join(cluster.dir, "begun"), "");
    return ["--site", file];
  };
  /** Confirms a rolling restart, up to where the first command runs. */
  const begin = async (site: readonly string[]): Promise<{ session: Session; first: string }> => {
    const session = new Session(["restart", "--settle", "1s", ...site]);
    await session.until(/\[y\/N\] $/);
    session.press("y\n");
    await waitFor(() => begun() !== "", { what: "the restart to begin", deadlineMs: 30_000 });
    return { session, first: begun().split(" ")[0] ?? "" };
  };

  it("one yes changes the timer in two steps; Ctrl-C at the question changes nothing", async () => {
    const site = siteWith("unused", "true");
    const refused = new Session(["timer", "nb", "4s", ...site]);
    await refused.until(/\[y\/N\] $/);
    refused.press(CTRL_C);
    expect(await refused.ended).toBe(130);
    expect(refused.text).toContain("Nothing was changed.");
    expect(await cluster.status(0)).toContain("Election timer: 1000");
    const session = new Session(["timer", "nb", "4s", ...site]);
    await session.until(/\[y\/N\] $/);
    session.press("yes\n");
    expect(await session.ended).toBe(0);
    await waitFor(async () => (await cluster.status(0)).includes("Election timer: 4000"), { what: "the new timer" });
    expect(session.text).not.toContain("bug in ovnha");
  });

  it("Ctrl-C while a command runs lets the command finish, and no other member is touched", async () => {
    const [go, finished] = [join(cluster.dir, "go"), join(cluster.dir, "finished")];
    const site = siteWith("slow", `until [ -e ${go} ]; do sleep 0.05; done\necho "$1" >> ${finished}`);
    const { session, first } = await begin(site);
    session.press(CTRL_C);
    await session.until(/Ctrl-C again/);
    writeFileSync(go, "");
    expect(await session.ended).toBe(130);
    expect(read(finished)).toBe(`${first}\n`);
    expect(begun().trim().split("\n")).toHaveLength(1);
    expect(session.text).not.toContain("bug in ovnha");
  });

  it("a second Ctrl-C ends both, with everything that the command has started", async () => {
    const site = siteWith("endless", `sleep 600 & echo "child $!" >> ${cluster.dir}/begun; wait`);
    const { session } = await begin(site);
    await waitFor(() => begun().includes("child"), { what: "its child" });
    session.press(CTRL_C);
    await session.until(/Ctrl-C again/);
    let isOver = false;
    const ended = session.ended.finally(() => {
      isOver = true;
    });
    const pressed = (): boolean => {
      if (!isOver) session.press(CTRL_C);
      return isOver;
    };
    await waitFor(pressed, { what: "the end", deadlineMs: 30_000 });
    expect(await ended).toBe(130);
    const pids = begun()
      .trim()
      .split("\n")
      .map((line) => line.split(" ")[1]);
    expect(pids).toHaveLength(2);
    const runs = (pid: string | undefined): boolean => {
      try {
        return !/\) [ZX] /.test(readFileSync(`/proc/${pid}/stat`, "utf8"));
      } catch {
        return false;
      }
    };
    await waitFor(() => !pids.some(runs), { what: "no process to be left", deadlineMs: 20_000 });
  });
});
