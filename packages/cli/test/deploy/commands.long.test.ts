/** Runs every command line of `deploy/` on real servers, and compares the calls of kubectl with the roles. */
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { realOvs, runCommand, waitFor } from "@ovnha/testkit";
import { type KubeOvn, startKubeOvn } from "@ovnha/testkit/kube-ovn";
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { runOvnha } from "../../src/program.ts";
import { fakeTerminal } from "../support/terminal.ts";
import { containersOf, linesOf, PATCH, rightsIn, SERVICES } from "./files.ts";

/** The output of a container is read only while it is down. */
const FOR_A_CRASH = "get pods/log";
/** Not every examination reads the webhooks, and the namespace is read only if there are some. */
const FOR_WEBHOOKS = [
  "list validatingwebhookconfigurations everywhere",
  "list mutatingwebhookconfigurations everywhere",
  "get namespaces everywhere",
];
const FOR_WORKLOADS = ["get deployments", "get statefulsets", "get daemonsets"];
/** The mock has no workload that selects nodes. Only a keeper in a pod creates Events, and checks the chart's objects. */
const FOR_A_REAL_CLUSTER = ["list nodes everywhere", "create events", "get cronjobs", "get poddisruptionbudgets"];
/** Only the check of the protection reads the disk guard's script and record. */
const FOR_THE_GUARD = "get configmaps";
const NOT_ALWAYS_USED = [FOR_A_CRASH, FOR_THE_GUARD, ...FOR_WEBHOOKS, ...FOR_WORKLOADS, ...FOR_A_REAL_CLUSTER];

/** What kubectl needs for a call. `api-server.long.test.ts` compares the roles with a real API server. */
function needsOf(call: string): string[] {
  if (/^get pods --all-namespaces /.test(call)) return ["list pods everywhere"];
  if (/^--namespace=kube-system get pods --selector=/.test(call)) return ["list pods"];
  if (/^--namespace=kube-system exec (--stdin )?ovn-central-/.test(call))
    return ["get pods", "get pods/exec", "create pods/exec"];
  if (/^--namespace=kube-system get \w+\/ovnha/.test(call))
    return [...call.matchAll(/ (\w+)\/ovnha/g)].map(([, kind]) => `get ${kind}s`);
  if (/^--namespace=kube-system get validatingwebhookconfigurations,/.test(call)) return FOR_WEBHOOKS;
  if (/^--namespace=kube-system get deployment\/ovn-central /.test(call)) return FOR_WORKLOADS;
  // Every authenticated user may create a SelfSubjectAccessReview.
  if (/^--namespace=kube-system create .*\{\.status\.allowed\}/.test(call)) return [];
  return [`unknown call: ${call}`];
}

describe.skipIf(realOvs() === "skip")("the command lines of deploy/", { timeout: 200_000 }, () => {
  let kube: KubeOvn | undefined;
  const inside = (...names: string[]): string => join(kube?.folder ?? "", ...names);
  let versions = 0;

  /** Writes the site file as the kubelet writes a ConfigMap: behind two links, in a folder that all can write to. */
  function mountSite(hasSsh: boolean, keeper: object = {}): void {
    const { members, ...site } = JSON.parse(readFileSync(inside("site.yaml"), "utf8"));
    const reached = members.map((member: object) => (hasSsh ? member : { ...member, ssh: undefined }));
    const folder = inside("config", `..${++versions}`);
    mkdirSync(folder, { recursive: true });
    chmodSync(inside("config"), 0o2777);
    const content = JSON.stringify({ ...site, members: reached, backups: inside("backups"), keeper });
    writeFileSync(join(folder, "site.yaml"), content, { mode: 0o644 });
    symlinkSync(`..${versions}`, inside("config", "..new"));
    renameSync(inside("config", "..new"), inside("config", "..data"));
    if (versions === 1) symlinkSync("..data/site.yaml", inside("config", "site.yaml"));
  }

  function start(args: readonly string[]) {
    const environment = { OVNHA_SITE: inside("config", "site.yaml"), XDG_STATE_HOME: inside("state") };
    const terminal = fakeTerminal({ environment });
    const here = args.map((arg) => arg.replace("0.0.0.0:9476", ":0").replace(/^\/var\/lib\/ovnha/, inside("own")));
    const code = runOvnha(here, terminal);
    const output = (): string => terminal.text() + terminal.errors();
    const printed = (pattern: RegExp): Promise<RegExpExecArray> =>
      waitFor(() => pattern.exec(output()), { what: `${pattern}`, deadlineMs: 150_000 }).catch(() => {
        throw new Error(`ovnha ${args.join(" ")} did not print ${pattern}:\n${output()}`);
      });
    const stop = async (): Promise<void> => {
      terminal.abort();
      await code;
    };
    return { code, output, printed, [Symbol.asyncDispose]: stop };
  }

  async function runFile(name: string): Promise<void> {
    for (const args of linesOf(name)) {
      await using running = start(args);
      if (args[0] === "keep") await running.printed(/ idle: /);
      else if (args.includes("--follow")) await running.printed(/bound: started.*bound: started/s);
      else if (args[0] === "metrics") {
        const [url] = await running.printed(/http:\S+\/metrics/);
        expect(await (await fetch(url)).text()).toMatch(/^ovn_cluster_health/m);
        const probe = containersOf("watch.yaml").flatMap(({ livenessProbe }) => livenessProbe?.httpGet?.path ?? []);
        expect((await fetch(new URL(probe[0] ?? "none", url))).status).toBe(200);
      } else expect(await running.code, `${args.join(" ")}: ${running.output()}`).toBe(0);
    }
  }

  /** The rights that the calls since the start of the test needed. */
  function needed(): Set<string> {
    return new Set(readFileSync(inside("calls"), "utf8").split("\n").filter(Boolean).flatMap(needsOf));
  }

  /** The id of a process that has ended may belong to another one now. */
  function isStandIn(pid: string): boolean {
    try {
      return pid !== "" && readFileSync(`/proc/${pid}/cmdline`, "utf8").includes(inside());
    } catch {
      return false;
    }
  }

  beforeAll(async () => {
    kube = await startKubeOvn();
    if (kube === undefined) return;
    const kubectl = inside("bin", "kubectl");
    const notePid = `case "$*" in *" sh -s") echo $$ >>'${inside("shells")}' ;; esac`;
    const record = `${notePid}\nprintf '%s\\n' "$1 $2 $3 $4 $5" | head -n 1 >>'${inside("calls")}'\nexec`;
    writeFileSync(
      kubectl,
      readFileSync(kubectl, "utf8").replace("exec", () => record),
    );
    // A drill needs a row in each database.
    const nbctl = [`--db=${kube.remote("master1", "nb")}`, "--no-leader-only", "--wait=sb"];
    await runCommand("ovn-nbctl", [...nbctl, "ls-add", "sw0", "--", "lsp-add", "sw0", "p0"], 120_000);
    mkdirSync(inside("backups"));
    mountSite(false);
    expect(await start(["gate", "--wait"]).code).toBe(0);
  }, 200_000);
  beforeEach(async ({ skip }) => {
    if (kube === undefined) skip("sshd is not installed");
    // Each command line is a process of its own in a cluster, so it finds no shell that an earlier one has left in a pod.
    for (const pid of existsSync(inside("shells")) ? readFileSync(inside("shells"), "utf8").split("\n") : [])
      if (isStandIn(pid)) {
        process.kill(Number(pid));
        await waitFor(() => !isStandIn(pid), { what: "the end of a shell" });
      }
    for (const name of ["calls", "shells"]) writeFileSync(inside(name), "");
  });
  afterAll(() => kube?.[Symbol.asyncDispose]());

  test("the backup job needs no kubectl", async ({ onTestFinished }) => {
    onTestFinished(() => void vi.unstubAllEnvs());
    for (const { name, value } of containersOf("backup.yaml").flatMap(({ env = [] }) => env)) vi.stubEnv(name, value);
    await runFile("backup.yaml");
    expect(needed()).toEqual(new Set());
  });

  test("exporter and keeper need exactly the rights of rights.yaml", async () => {
    await runFile("watch.yaml");
    expect(new Set([...needed(), ...NOT_ALWAYS_USED])).toEqual(new Set(rightsIn("rights.yaml")));
  });

  test("the gate needs exactly those of drain-gate.yaml too", async () => {
    await runFile("drain-gate.yaml");
    expect(new Set([...needed(), ...NOT_ALWAYS_USED])).toEqual(new Set(rightsIn("rights.yaml", "drain-gate.yaml")));
  });

  test.for([
    ["ovnha-check-dirs.service", "/var/lib/ovn"],
    [PATCH, "/etc/origin/ovn"],
  ] as const)("%s lets a member start, and refuses it with an empty disk", async ([name, databases]) => {
    const disk = inside("disk");
    await runCommand("cp", ["-r", inside("master1", "ovn"), disk]);
    const check = async (): Promise<string> => {
      const running = start([...linesOf(name).flat(), `--moved=${databases}=${disk}`]);
      return `${await running.code} ${running.output()}`;
    };
    try {
      const first = await check();
      expect(first).toMatch(/^0 .*identity was saved/);
      expect(first).not.toContain("IDENTITY_UNKNOWN");
      rmSync(join(disk, "ovnnb_db.db"));
      expect(await check()).toMatch(name === PATCH ? /^0 .*warning WIPED/s : /^1 .*REFUSED WIPED/s);
      rmSync(join(disk, "ovnsb_db.db"));
      expect(await check()).toMatch(/^1 .*REFUSED WIPED/s);
    } finally {
      for (const folder of [disk, inside("own")]) rmSync(folder, { recursive: true, force: true });
    }
  });

  test.each(["ovnha-backup.cron", ...SERVICES.filter((name) => !name.includes("check-dirs"))])("%s", async (name) => {
    mountSite(true);
    // A drill is refused while the cluster is unsettled.
    if (name.includes("drill")) expect(await start(["gate", "--wait"]).code).toBe(0);
    await runFile(name);
  });

  test("a keeper reads its new limits from the ConfigMap, and repairs", async () => {
    mountSite(true);
    await using keeper = start([...(linesOf("watch.yaml")[0] ?? []), "--interval=1s"]);
    await keeper.printed(/the keeper only proposes/);
    mountSite(true, { may: ["start", "remove-ids", "rejoin"], evidenceSeconds: 5 });
    await kube?.crash("master3");
    kube?.wipe("master3");
    await keeper.printed(/ done: /);
    // The stand-in has no workloads, so this repair uses ssh. The trial `keeper-rejoins` compares the requests with keeper-rights.yaml.
  });
});
