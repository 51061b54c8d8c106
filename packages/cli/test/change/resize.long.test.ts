/** Real clusters of both databases grow, shrink and change a host, while a client writes. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pace } from "@ovnha/testkit/pace";
import { realOvs, waitFor } from "@ovnha/testkit";
import { fault, LoopbackServer, startLoopback, writesOn } from "@ovnha/testkit/loopback";
import { writeOf } from "@ovnha/testkit/loopback/content";
import { expect, test } from "vitest";
import { runWith } from "../support/terminal.ts";

test.skipIf(realOvs() === "skip")(
  "three to five and back, then a dead host gives way to a new address",
  { timeout: 600_000 },
  async () => {
    await using lab = await startLoopback();
    const added = [lab.addHost(), lab.addHost(), lab.addHost()];
    const servers = lab.keys.flatMap((key) => [
      ...lab.servers(key),
      ...added.map((host) => new LoopbackServer(host, key, lab.server("m1").host)),
    ]);
    const on = (...names: string[]): LoopbackServer[] => servers.filter(({ host }) => names.includes(host.name));
    const writeSite = (...names: string[]): void => {
      const members = names.map((name) => ({
        name,
        ...Object.fromEntries(on(name).map((server) => [server.key, server.entry()])),
      }));
      writeFileSync(lab.path, JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), members }));
    };
    let runs = 0;
    const ovnha = async (wanted: number, ...args: string[]): Promise<string> => {
      const work = args[0] === "join" ? ["--work", join(lab.folder, `work${++runs}`)] : [];
      const { code, out, err } = await runWith(
        { environment: lab.environment },
        ...args,
        ...work,
        "--yes",
        "--site",
        lab.path,
      );
      expect(code, `${args.join(" ")}\n${out}${err}`).toBe(wanted);
      return out;
    };
    const expectCluster = async (...names: string[]): Promise<void> => {
      for (const server of on(...names)) {
        const wanted = [...lab.acknowledged[server.key]];
        const hasAll = (found: string[]): boolean => wanted.every((name) => found.includes(name));
        await waitFor(async () => hasAll(await writesOn(server)), {
          what: `every acknowledged write on ${server.remote}`,
        });
        expect((await server.status()).match(/ at tcp:/g)).toHaveLength(names.length);
      }
    };

    let isWriting = true;
    const writers = on("m2").map(async (server) => {
      for (let number = 0; isWriting; number++) {
        const name = `write_during_${number}`;
        // A write that meets a change of the leader is not acknowledged.
        await server.transact(writeOf(server.key, name), 5_000).then(
          () => lab.acknowledged[server.key].push(name),
          () => {},
        );
        await pace(50);
      }
    });
    try {
      writeSite("m1", "m2", "m3", "m4", "m5");
      await ovnha(0, "join", "m4");
      await ovnha(0, "join", "m5");
      await expectCluster("m1", "m2", "m3", "m4", "m5");

      // m1 created the clusters, and leads them.
      await ovnha(0, "leave", "all", "m1");
      await ovnha(0, "leave", "all", "m5");
      await expectCluster("m2", "m3", "m4");

      await fault(lab, "dead", "m3");
      writeSite("m2", "m3", "m4", "m6");
      const site = JSON.parse(readFileSync(lab.path, "utf8"));
      site.members[1].ssh = "127.0.0.1:1";
      writeFileSync(lab.path, JSON.stringify(site));
      await ovnha(1, "join", "m6");
      const kick = ["kick", "all", "m3", "--dry-run", "--site", lab.path];
      await waitFor(async () => (await runWith({ environment: lab.environment }, ...kick)).code === 0, {
        what: "m3 to count as dead",
        deadlineMs: 60_000,
      });
      await ovnha(0, "kick", "all", "m3");
      await ovnha(0, "join", "m6");
    } finally {
      isWriting = false;
      await Promise.all(writers);
    }
    expect(lab.acknowledged.sb.length).toBeGreaterThan(10);
    await expectCluster("m2", "m4", "m6");
  },
);
