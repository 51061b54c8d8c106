/** Mistakes in setting up a site, made on the Northbound servers of a loopback lab. Each is one entry. */
import { appendFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { join } from "node:path";
import { newerFolder } from "../lab/machine.ts";
import { fault } from "../loopback/faults.ts";
import type { Loopback } from "../loopback/loopback.ts";
import type { LoopbackServer } from "../loopback/server.ts";
import { createFirstFile, createJoiningFile, toStandalone } from "../ovsdb-tool.ts";
import type { ManualTask } from "./driver.ts";
import { ASKS_TO } from "./requests.ts";

type Scene = Readonly<Record<"m1" | "m2" | "m3", LoopbackServer>> & {
  readonly lab: Loopback;
  /** A mistake adds what only an operator can correct. */
  readonly tasks: ManualTask[];
};

export type Mistake = {
  readonly hasTls?: true;
  /** Returns what this machine lacks to make the mistake, if anything. */
  readonly lacks?: () => string | undefined;
  readonly make: (scene: Scene) => Promise<void> | void;
};

/** Nothing listens on this port, or on this host of the lab's own network. */
const wrongPort = (address: string): string => address.replace(/:\d{4}\b/, ":7699");
const wrongHost = (address: string): string => address.replace(/(127\.\d+\.\d+)\.(\d)/, "$1.10$2");
/** No host has this address, which is reserved for documentation. */
const UNASSIGNED = "tcp:192.0.2.9:7643";

function lacksNewerRelease(): string | undefined {
  return newerFolder() === undefined ? "a second release in OVNHA_LAB_UPGRADE" : undefined;
}

/** Connections to an address outside the lab must not leave the machine. */
function lacksIsolation(): string | undefined {
  return Object.keys(networkInterfaces()).join() === "lo" ? undefined : "a network namespace with only loopback";
}

function misdescribe({ lab, tasks }: Scene, right: string, wrong: string): void {
  writeFileSync(lab.path, readFileSync(lab.path, "utf8").replace(right, wrong));
  tasks.push({ name: "correct the site file", askedBy: ASKS_TO.correctSiteFile, perform: () => lab.writeSite() });
}

/** Overrides a setting of `unit.sh`, and restarts the server. */
async function reconfigure(server: LoopbackServer, name: string, value: string): Promise<void> {
  appendFileSync(join(server.host.home, `${server.key}.conf`), `${name}='${value}'\n`);
  await server.service("restart");
}

async function misplaceListener({ tasks }: Scene, server: LoopbackServer, change: typeof wrongPort): Promise<void> {
  const [, ip, port] = server.remote.split(":");
  const listener = `ptcp:${port}:${ip}`;
  await reconfigure(server, "listen", change(listener));
  tasks.push({
    name: `correct the listener of ${server.host.name}`,
    askedBy: ASKS_TO.correctListener,
    perform: () => reconfigure(server, "listen", listener),
  });
}

async function upgrade(server: LoopbackServer): Promise<void> {
  await reconfigure(server, "programs", `${newerFolder()}/usr/sbin:${newerFolder()}/usr/bin`);
  await server.join();
}

/** Returns to the first day: m1 is the only member and has all rows, and the other hosts have never run a server. */
async function bootstrap({ lab, m1 }: Scene, address = m1.address): Promise<void> {
  const content = join(lab.folder, "content.db");
  const leader = await lab.leader();
  await fault(lab, "power-cut");
  await toStandalone(content, leader.file);
  for (const { file, log } of lab.servers("nb")) for (const path of [file, log]) rmSync(path);
  await createFirstFile(m1.file, content, address);
  await m1.join();
}

async function bootstrapAt(scene: Scene, address: string): Promise<void> {
  await bootstrap(scene, address);
  for (const server of [scene.m2, scene.m3]) await server.service("start");
}

/** m2 joins as it should, and m3 tries to join with these Raft addresses. */
async function joinWith(scene: Scene, local: string, remote: string): Promise<void> {
  const { m2, m3 } = scene;
  await bootstrap(scene);
  await m2.join();
  await createJoiningFile(m3.file, m3.database, local, [remote]);
  await m3.service("start");
}

/** These servers were told to use TLS, so only an operator can decide that they join without it. */
function permitUnencryptedJoin({ tasks }: Scene, servers: readonly LoopbackServer[]): void {
  tasks.push({
    name: "permit an unencrypted join",
    askedBy: /stop the joining server/,
    perform: () => Promise.all(servers.map((server) => server.service("stop"))),
  });
}

export const MISTAKES: Readonly<Record<string, Mistake>> = {
  "site-file-wrong-port": { make: (scene) => misdescribe(scene, scene.m2.remote, wrongPort(scene.m2.remote)) },
  "site-file-raft-port": { make: (scene) => misdescribe(scene, scene.m2.remote, scene.m2.address) },
  "site-file-wrong-protocol": {
    hasTls: true,
    make: (scene) => misdescribe(scene, scene.m2.siteRemote, scene.m2.siteRemote.replace("ssl:", "tcp:")),
  },
  "listener-wrong-port": { make: (scene) => misplaceListener(scene, scene.m2, wrongPort) },
  "listeners-wrong-address": {
    async make(scene) {
      for (const server of scene.lab.servers("nb")) await misplaceListener(scene, server, wrongHost);
    },
  },
  "first-wrong-port": { make: (scene) => bootstrapAt(scene, wrongPort(scene.m1.address)) },
  "first-unassigned-address": {
    lacks: lacksIsolation,
    async make(scene) {
      await bootstrapAt(scene, UNASSIGNED);
      // m1 serves clients, so the decision to interrupt them is left to an operator.
      scene.tasks.push({
        name: "stop m1",
        askedBy: /(?<!not )\bstop [^.\n]*\bm1\b/i,
        perform: () => scene.m1.service("stop"),
      });
    },
  },
  "first-wrong-protocol": {
    hasTls: true,
    async make(scene) {
      await bootstrapAt(scene, scene.m1.address.replace("ssl:", "tcp:"));
      permitUnencryptedJoin(scene, [scene.m2, scene.m3]);
    },
  },
  "join-to-client-port": { make: (scene) => joinWith(scene, scene.m3.address, scene.m1.remote) },
  "join-wrong-protocol": {
    async make(scene) {
      await joinWith(scene, scene.m3.address, scene.m1.address.replace("tcp:", "ssl:"));
      permitUnencryptedJoin(scene, [scene.m3]);
    },
  },
  "join-unassigned-address": { lacks: lacksIsolation, make: (scene) => joinWith(scene, UNASSIGNED, scene.m1.address) },
  "never-started": { make: (scene) => bootstrap(scene) },
  "each-bootstraps": {
    async make(scene) {
      await bootstrap(scene);
      for (const member of ["m2", "m3"]) {
        await fault(scene.lab, "second-bootstrap", member);
        // Only an operator knows that this host does not belong to another site.
        scene.tasks.push({
          name: `give up the cluster of ${member}`,
          askedBy: new RegExp(`stop its server and move \\S+/${member}/`),
          perform: () => fault(scene.lab, "wiped", member),
        });
      }
    },
  },
  "older-never-joined": {
    lacks: lacksNewerRelease,
    async make(scene) {
      await bootstrap(scene);
      for (const server of [scene.m1, scene.m2]) await upgrade(server);
    },
  },
  "older-cannot-elect": {
    lacks: lacksNewerRelease,
    async make({ lab, m1, m2, m3 }) {
      await upgrade(m2);
      await m3.service("stop");
      await lab.write();
      for (const server of [m1, m2]) await server.kill();
      for (const server of [m2, m3]) await server.service("start");
    },
  },
};
