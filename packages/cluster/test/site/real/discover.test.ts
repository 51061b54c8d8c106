import { chmodSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { clientPath, usePath } from "@ovnha/testkit/client-path";
import { type OvnClusters, startOvnClusters } from "@ovnha/testkit/ovn-clusters";
import { startSshd } from "@ovnha/testkit/sshd";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { observe, siteHere, siteOfRemotes } from "../../../src/index.ts";
import { serverRowOf, statusOf } from "../../../src/observe/types.ts";
import { discoverSite } from "../../../src/reach/edge/discover.ts";
import { parseSite } from "../../../src/site/parse.ts";
import { podRunner } from "../../../src/reach/edge/pod-runner.ts";
import { runnerOf } from "../../../src/reach/edge/runners.ts";
import type { LayoutProfile } from "../../../src/site/profile.ts";
import { findProfile } from "../../../src/site/profiles.ts";

describe("finding the members of real clusters", () => {
  let both: OvnClusters;
  let folder: string;
  beforeAll(async () => {
    both = await startOvnClusters({ asProcesses: true });
    folder = temporaryFolder();
  });
  afterAll(async () => {
    removeFolder(folder);
    await both?.[Symbol.asyncDispose]();
  });

  /** The packages' profile with the sockets and files of the first member. */
  function profileHere(): LayoutProfile {
    const debian = findProfile("debian");
    const paths = (key: "nb" | "sb") => {
      const { dir } = both[key].member(0);
      const file = both[key].file(0);
      const sockets = { controlSocket: join(dir, "ctl"), clientSocket: join(dir, "db.sock") };
      return { ...debian.databases[key], ...sockets, file, logFile: join(dir, "log") };
    };
    return { ...debian, databases: { nb: paths("nb"), sb: paths("sb") } };
  }

  it("takes the servers of this machine as a site", async () => {
    const here = profileHere();
    const site = await siteHere([findProfile("kolla"), here]);
    expect(site.members).toMatchObject([{ name: hostname(), serves: ["nb", "sb"], host: { kind: "local" } }]);
    const { databases } = await observe(site, { extras: ["log"] });
    for (const { members } of databases) {
      expect(members.map((member) => serverRowOf(member)?.model)).toEqual(["clustered"]);
      expect(members.map((member) => statusOf(member)?.servers?.length)).toEqual([3]);
      expect(members[0]?.logText).toContain("raft");
    }
    const none = { ...here.databases.nb, controlSocket: join(folder, "none.ctl") };
    await expect(siteHere([{ ...here, databases: { nb: none, sb: none } }])).rejects.toMatchObject({
      code: "INVALID_CONFIG",
      message: expect.stringMatching(/none\.ctl.*ovnha init/),
    });
  });

  it("gives the servers of this machine commands only if something proves the platform", async () => {
    const usual = { ...profileHere(), marks: [] };
    const twin = { ...usual, name: "twin" };
    const [guessed] = (await siteHere([usual, twin])).members;
    expect(guessed?.databases.sb).toMatchObject({ file: usual.databases.sb.file, stop: [], start: [] });
    expect([guessed?.databases.sb.restart, guessed?.northd]).toEqual([undefined, undefined]);
    const [proven] = (await siteHere([twin, { ...usual, marks: [folder] }])).members;
    expect(proven?.databases.sb.stop).toEqual(usual.databases.sb.stop);
  });

  it("observes a site of client addresses", async () => {
    const site = siteOfRemotes(both.nb.remote, undefined);
    const { databases } = await observe(site);
    expect(databases).toHaveLength(1);
    expect(databases[0]?.members.map((member) => serverRowOf(member)?.connected)).toEqual([true, true, true]);
    expect(databases[0]?.members.map((member) => member.status)).toEqual([undefined, undefined, undefined]);
  });

  it("finds all members from the control socket of one", async () => {
    const control = join(both.nb.member(1).dir, "ctl");
    const { text, missing } = await discoverSite({ control });
    expect(missing).toEqual([
      expect.stringMatching(/platform was not recognized/),
      expect.stringMatching(/shares its host/),
    ]);
    const site = parseSite(text, "site.yaml");
    const addresses = site.members.map(({ addresses: { nb } }) => nb);
    expect(addresses).toHaveLength(3);
    expect((await both.nb.status(0)).match(/tcp:[\d.:]+/g)).toEqual(expect.arrayContaining(addresses));
    const [first] = site.members;
    expect(first).toMatchObject({ name: hostname(), serves: ["nb"], remotes: { nb: both.nb.member(1).remote } });
    expect(first?.databases.nb).toMatchObject({ controlSocket: control, file: both.nb.file(1) });
    expect(site.expected).toEqual({ members: 3 });
  });

  it("finds them over ssh", async ({ skip }) => {
    await using sshd = await startSshd();
    if (sshd === undefined) return skip("no sshd");
    const { text } = await discoverSite({ ssh: sshd.target, control: join(both.sb.member(0).dir, "ctl") });
    const site = parseSite(text, "site.yaml");
    expect(site.members.map(({ serves }) => serves)).toEqual([["sb"], ["sb"], ["sb"]]);
    expect(site.members[0]).toMatchObject({ host: { kind: "ssh", port: sshd.target.port } });
    const { databases } = await observe({ ...site, members: site.members.slice(0, 1) });
    expect(databases[0]?.members.map((member) => statusOf(member)?.servers?.length)).toEqual([3]);
  });

  it("finds them from a pod, and keeps to the pod of each node", async () => {
    using _ = usePath(clientPath());
    // It answers as kubectl does, and runs the commands for the pod here.
    const kubectl = join(folder, "kubectl");
    const pod = (name: string, node: string, address: string): object => ({
      metadata: { name, labels: { app: "ovn-central" } },
      spec: { nodeName: node },
      status: { hostIP: address },
    });
    const [first, second] = [pod("central-a", "master-1", "127.0.0.1"), pod("central-b", "master-2", "10.0.0.2")];
    writeFileSync(
      kubectl,
      `#!/bin/sh
echo "$*" >>${folder}/calls
case "$*" in
  *"get pods central-a"*) echo '${JSON.stringify(first)}' ;;
  *"--sort-by"*) cat ${folder}/pods ;;
  *"get pods --selector"*) echo '${JSON.stringify({ items: [first, second] })}' ;;
  *"exec central-old"*) echo 'Error from server (NotFound): pods "central-old" not found' >&2; exit 1 ;;
  *"exec central-cut"*) while [ "$1" != -- ]; do shift; done; shift; "$@"; echo 'error: lost connection to pod' >&2; exit 1 ;;
  *exec*) while [ "$1" != -- ]; do shift; done; shift; exec "$@" ;;
esac
`,
    );
    chmodSync(kubectl, 0o700);
    const control = join(both.nb.member(0).dir, "ctl");
    const { text, missing } = await discoverSite({ pod: { pod: "central-a", kubectl }, control });
    const site = parseSite(text, "site.yaml");
    expect(site.profile.name).toBe("kube-ovn");
    expect(missing).toEqual([
      expect.stringMatching(/^Add "ssh" to each member/),
      expect.stringMatching(/shares its host/),
    ]);
    expect(site.members[0]).toMatchObject({ name: "master-1", tools: { kind: "pod", node: "master-1", kubectl } });

    const [spec] = site.members.map(({ tools }) => tools);
    if (spec?.kind !== "pod") throw new Error("no pod");
    const runner = runnerOf(spec);
    const pods = (...names: readonly string[]): void =>
      writeFileSync(
        join(folder, "pods"),
        JSON.stringify({ items: [...names.map((name) => pod(name, "master-1", "")), second] }),
      );
    pods("central-older", "central-old");
    await expect(runner.run("true", [])).rejects.toThrow(/NotFound/);
    pods("central-old", "central-new");
    expect(await runner.run("echo", ["once"])).toMatchObject({ stdout: "once\n" });
    // A command that has started is not repeated in the next pod.
    const cut = podRunner(spec);
    pods("central-cut");
    await expect(cut.run("true", [])).rejects.toThrow(/lost connection/);
    pods("central-cut", "central-new");
    await expect(cut.run("true", [])).rejects.toThrow(/lost connection/);
  });

  it("says what a client address does not reveal", async () => {
    const { text, missing } = await discoverSite({ nb: "tcp:10.0.0.1:6641" });
    expect(parseSite(text, "site.yaml").members).toMatchObject([{ name: "10.0.0.1", serves: ["nb"] }]);
    expect(missing[0]).toMatch(/other members.*client address/);
  });

  it("names the socket that it cannot find", async () => {
    const control = join(folder, "none.ctl");
    await expect(discoverSite({ control })).rejects.toMatchObject({
      code: "UNREACHABLE",
      message: expect.stringContaining(control),
    });
  });
});
