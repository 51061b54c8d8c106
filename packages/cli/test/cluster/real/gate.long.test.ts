/** The gate on real servers. Tests that destroy nothing share their clusters. */
import { readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { execute, type Plan, planRestart } from "@ovnha/operations";
import { observe } from "@ovnha/cluster";
import { clientPath, usePath } from "@ovnha/testkit/client-path";
import { type Loopback, startLoopback } from "@ovnha/testkit/loopback";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { parsed, type Ran, run } from "../../support/terminal.ts";

/** The temporary folder may be in memory. */
const gate = (lab: Loopback, ...args: readonly string[]): Promise<Ran> =>
  run("gate", "--no-reboot", "--site", lab.path, ...args);
const flat = ({ out, err }: Ran): string => `${out}${err}`.replace(/\s+/g, " ");
/** A slow machine can shut the gate for other reasons first. */
const shutBy = (lab: Loopback, member: string, text: string): Promise<void> =>
  expect.poll(async () => flat(await gate(lab, member)), { timeout: 60_000 }).toContain(text);

function claims(lab: Loopback): string[] {
  const folders = lab.servers("nb").map(({ file }) => dirname(file));
  return folders.flatMap((folder) =>
    readdirSync(folder).flatMap((name) => (/^ovnha-claim/.test(name) ? join(folder, name) : [])),
  );
}

/** Without the blockers of one observation: the gate of each step is what is tested. */
async function restartOf({ site }: Loopback, member: string): Promise<Plan> {
  return { ...planRestart(site, await observe(site), { members: [member] }), blockers: [] };
}

async function expectRestartToWait(lab: Loopback, member: string, text: string): Promise<void> {
  const stop = new AbortController();
  const ended = execute(await restartOf(lab, member), {
    site: lab.site,
    settleMs: 0,
    signal: stop.signal,
    onProgress: (progress) => void (progress.type === "waiting" && progress.reason.includes(text) && stop.abort()),
  });
  await expect(ended).rejects.toMatchObject({ code: "ABORTED" });
}

function editSite(lab: Loopback, fields: object, ofMembers: object): void {
  const site = JSON.parse(readFileSync(lab.path, "utf8")) as { readonly members: readonly object[] };
  writeFileSync(
    lab.path,
    JSON.stringify({ ...site, ...fields, members: site.members.map((member) => ({ ...member, ...ofMembers })) }),
  );
}

function reset(lab: Loopback): void {
  lab.writeSite();
  for (const file of claims(lab)) rmSync(file);
}

describe("the gate", { timeout: 180_000 }, () => {
  describe("of two databases", () => {
    let lab: Loopback;
    beforeAll(async () => {
      lab = await startLoopback();
    }, 180_000);
    afterEach(() => reset(lab));
    afterAll(() => lab?.[Symbol.asyncDispose]());

    test("judges both databases before a reboot, whatever --db says", async () => {
      const ran = await run("gate", "m2", "--db", "nb", "--site", lab.path, "--", "true");
      expect([ran.code, flat(ran)]).toEqual([
        125,
        expect.stringContaining("reboot would take OVN_Southbound down too"),
      ]);
    });

    test("needs control sockets, and both databases of a host", async () => {
      const blind = await run(
        "gate",
        "--json",
        "--nb",
        lab
          .servers("nb")
          .map(({ remote }) => remote)
          .join(),
      );
      expect({ code: blind.code, ...parsed(blind.out) }).toMatchObject({ code: 3, reasons: [{ code: "NO_STATUS" }] });
      editSite(lab, {}, { sb: false });
      await expectRestartToWait(lab, "m2", "OVN_Southbound: m2 also has a server");
    });

    test("opens for one of two operators, and for the next when both servers of that member are back", async () => {
      const racing = ["m2", "m3"].map(async (name) => ({
        name,
        ...(await gate(lab, name, "--hold", "--wait")),
      }));
      const { name } = await Promise.race(racing);
      const held = `"${name}" is reserved`;
      await expect(execute(await restartOf(lab, "m1"), { site: lab.site })).rejects.toMatchObject({ code: "LOCKED" });
      await lab.server(name, "nb").service("restart");
      await lab.writeToAll("nb");
      await shutBy(lab, "m1", held);
      expect((await gate(lab, "m1", "--", "true")).code).toBe(125);
      await lab.server(name, "sb").service("restart");
      expect(await Promise.all(racing)).toMatchObject([{ code: 0 }, { code: 0 }]);
      expect(flat(await gate(lab, name, "--release"))).toContain("Nothing was released");
      expect([(await gate(lab, "--release")).code, claims(lab).length]).toEqual([1, 3]);
      expect([(await gate(lab, "--release", "--yes")).code, claims(lab)]).toEqual([0, []]);
      expect(flat(await gate(lab, "--release"))).toContain("no lock");
    });
  });

  describe("of one database", () => {
    let lab: Loopback;
    beforeAll(async () => {
      lab = await startLoopback({ databases: ["nb"] });
    }, 180_000);
    afterEach(() => reset(lab));
    afterAll(() => lab?.[Symbol.asyncDispose]());

    test("stays held after a command that has not stopped the member yet, until the time is over", async () => {
      const ran = await gate(lab, "m2", "--wait", "--", "sh", "-c", "exit 7");
      expect(ran).toMatchObject({ code: 7, out: "", err: expect.stringContaining("ovnha gate m2 --release") });
      await shutBy(lab, "m3", '"m2" is reserved');
      for (const file of claims(lab)) utimesSync(file, 0, Date.now() / 1_000 - 1_000);
      expect(flat(await gate(lab, "m3", "--wait", "--", "/no/such/program"))).toContain("was not started");
      expect(claims(lab)).toEqual([]);
    });

    test("is no longer held when a command outlasts the limit", async () => {
      const folder = dirname(lab.server("m2").file);
      const untilReleased = `while ls "${folder}"/ovnha-claim* >/dev/null 2>&1; do sleep 0.1; done`;
      const pass = async (): Promise<string> =>
        flat(await gate(lab, "m2", "--limit", "1s", "--", "sh", "-c", untilReleased));
      await expect.poll(pass, { timeout: 60_000 }).toContain("no longer blocked");
      expect(claims(lab)).toEqual([]);
    });

    // In a pod, ovs-appctl asks the server.
    test("waits for the pods of the node that restarted last", async () => {
      using _ = usePath(clientPath());
      const kubectl = join(lab.folder, "kubectl");
      const items = ["m1", "m2", "m3"].map((name) => ({ metadata: { name }, spec: { nodeName: name } }));
      const script = `#!/bin/sh
case "$*" in
*" exec "*|exec*) while [ "$1" != -- ]; do shift; done; shift; exec "$@" ;;
*--sort-by*) echo '${JSON.stringify({ items })}' ;;
*--all-namespaces*nodeName=m3*) cat "$0.json" ;;
*) exit 1 ;;
esac`;
      writeFileSync(kubectl, script, { mode: 0o700 });
      const setReady = (status: string): void => {
        const web = {
          metadata: { name: "web" },
          status: { phase: "Running", conditions: [{ type: "Ready", status }] },
        };
        const own = { metadata: { name: "ovnha-gate-6d5f-x2x7k" }, status: { phase: "Running" } };
        writeFileSync(
          `${kubectl}.json`,
          JSON.stringify({ items: [web, own, { metadata: { name: "job" }, status: { phase: "Succeeded" } }] }),
        );
      };
      for (const name of ["m1", "m2"]) utimesSync(`${lab.server(name).run}.ctl`, 0, 0);
      editSite(lab, { profile: "kube-ovn" }, { pod: { kubectl } });
      setReady("False");
      await shutBy(lab, "m2", "PODS_NOT_READY: pod web on node m3 is not ready");
      setReady("True");
      expect(await gate(lab, "m2", "--wait", "--hold")).toMatchObject({ code: 0 });
    });
  });

  test("is shut, also for a restart, if the folder of a running server was deleted", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    rmSync(dirname(lab.server("m2").file), { recursive: true });
    await shutBy(lab, "m2", "m2 has no database file");
    await expectRestartToWait(lab, "m2", "m2 has no database file");
  });
});
