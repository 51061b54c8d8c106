/** How to cause each finding of the directory check on a running cluster. A new code does not compile until it is here. */
import { appendFileSync, chmodSync, copyFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { CheckCode } from "../../packages/backup/src/index.ts";
import type { DirectoryRule } from "../../packages/cluster/src/internal-core.ts";
import type { Loopback, LoopbackServer } from "../../packages/testkit/src/loopback.ts";

/** The cluster, and the member that is checked. Its identity has been saved. */
export type Scene = {
  readonly lab: Loopback;
  readonly server: LoopbackServer;
  /** An empty directory, which the site's profile lists with the rule `rule`. */
  readonly directory: string;
  rule: DirectoryRule;
  identity: string;
  /** A line for the host's mount table. */
  mount: string;
  /** Saves the member's identity again. */
  remember(): Promise<unknown>;
};

export type Cause = (scene: Scene) => unknown;

const withRule =
  (change: Partial<DirectoryRule>): Cause =>
  (scene) => {
    scene.rule = { ...scene.rule, ...change };
  };

const withMount =
  (options: string): Cause =>
  (scene) => {
    scene.mount = `9 1 0:9 / ${scene.directory} ${options}\n`;
  };

const whileStopped =
  (change: Cause): Cause =>
  async (scene) => {
    await scene.server.service("stop");
    await change(scene);
  };

const CNI = { expected: { anyOf: ["01.conflist"], why: "" } };

/** `refusals.ts` says why a code without any cause has no counterpart in `doctor`. */
export const CAUSES: Readonly<Record<CheckCode, Readonly<Record<string, Cause>>>> = {
  MISSING: {
    "a deleted CNI directory": (scene) => [withRule(CNI)(scene), rmSync(scene.directory, { recursive: true })],
  },
  NOT_A_FOLDER: {
    "a file in its place": ({ directory }) => [rmSync(directory, { recursive: true }), writeFileSync(directory, "")],
  },
  UNREADABLE: { "a damaged identity file": ({ identity }) => writeFileSync(identity, "{") },
  VOLATILE: { "keys in RAM": withMount("rw - tmpfs tmpfs rw") },
  READ_ONLY: { "a disk error": withMount("rw - ext4 /dev/sdb1 ro") },
  NETWORK: { NFS: withMount("rw - nfs4 filer:/ovn rw") },
  OWNER: { "another owner": withRule({ owner: { user: "4242", group: "4242" } }) },
  MODE: { "a data directory that everybody can write to": ({ server }) => chmodSync(dirname(server.file), 0o777) },
  SPACE: { "too little space": withRule({ freeBytesMin: Number.MAX_SAFE_INTEGER }) },
  EXPECTED_FILE: { "an empty CNI directory": withRule(CNI) },
  IDENTITY_INSIDE: {
    "an identity file beside the database": (scene) => {
      scene.identity = join(dirname(scene.server.file), "identity.json");
    },
  },
  IDENTITY_CHANGED: {
    "a saved identity of an earlier cluster": ({ identity }) =>
      writeFileSync(
        identity,
        readFileSync(identity, "utf8").replace(/("cid": ")\w{8}/, (_all, key) => `${key}00000000`),
      ),
  },
  STALE_PID: {
    "a crash": whileStopped(({ server }) => writeFileSync(`${server.run}.pid`, "4194304\n")),
  },
  DAMAGED_FILE: {
    "an overwritten file": whileStopped(({ server }) => writeFileSync(server.file, "not a database\n")),
    "a torn last record": whileStopped(({ server }) => appendFileSync(server.file, "OVSDB CLUSTER 500 ")),
  },
  FILE_MISSING: {
    "a wipe of all disks": whileStopped(({ server, identity }) => [rmSync(server.file), rmSync(identity)]),
  },
  WIPED: { "a deleted file": whileStopped(({ server }) => rmSync(server.file)) },
  WENT_BACK: {
    "an older copy of the file": async ({ lab, server, directory, remember }) => {
      copyFileSync(server.file, join(directory, "old"));
      await lab.writeToAll();
      await server.service("stop");
      await remember();
      copyFileSync(join(directory, "old"), server.file);
    },
  },
  ADMITTED: {},
  IDENTITY_UNKNOWN: {},
  NOT_REMEMBERED: {},
  NOT_IN_POD: {},
};
