/** `doctor` and the other commands judge the pods of Kube-OVN alike. A script in place of kubectl plays the pods. */
import { chmodSync, mkdirSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeEach, expect, test } from "vitest";
import { checkDirectories } from "../../packages/backup/src/index.ts";
import { assess } from "../../packages/cluster/src/core.ts";
import type { Site } from "../../packages/cluster/src/index.ts";
import { parseSite, reachOf } from "../../packages/cluster/src/internal.ts";
import { askDirectories } from "../../packages/operations/src/examine/edge/directories.ts";
import { askRestartObstacles } from "../../packages/operations/src/examine/edge/restarts.ts";
import { reasonsAtHosts } from "../../packages/operations/src/execute/gate/edge/hosts.ts";
import { placesOf } from "../../packages/operations/src/survey/edge/places.ts";
import { usePath } from "../../packages/testkit/src/client-path.ts";
import { removeFolder, temporaryFolder } from "../../packages/testkit/src/index.ts";
import { SampleCluster } from "../../packages/testkit/src/sample-cluster.ts";

const folder = temporaryFolder();
afterAll(() => removeFolder(folder));
const at = (name: string): string => join(folder, name);

const KUBECTL = `#!/bin/sh
case "$*" in
*" exec "*|exec*) while [ "$1" != -- ]; do shift; done; shift; exec "$@" ;;
*--all-namespaces*) for word; do case $word in *nodeName=*) cat "${folder}/pods-\${word##*=}" || exit ;; esac; done ;;
*) exit 1 ;;
esac`;
const CAT = `#!/bin/sh
case "$*" in *mountinfo) set -- "${folder}/mountinfo" ;; esac
exec /bin/cat "$@"`;

const observation = new SampleCluster(3).observation();
const judged = { observation, verdict: assess(observation) };
const names = observation.databases[0]?.members.map(({ member }) => member) ?? [];
const [first = "", second = ""] = names;
const { signal } = new AbortController();

function setPods(node: string, isReady: boolean): void {
  const status = { phase: "Running", conditions: [{ type: "Ready", status: isReady ? "True" : "False" }] };
  writeFileSync(at(`pods-${node}`), JSON.stringify({ items: [{ metadata: { name: "web" }, status }] }));
}

/** The container has a volume for the databases and one for the run files. Its image has an empty CNI directory. */
function siteWith(runBytesMin = 0): Site {
  const members = names.map((name, index) => ({
    name,
    address: `127.0.0.${index + 1}`,
    pod: { pod: name, kubectl: at("kubectl") },
    sb: { file: at("db/sb.db"), control: at(`run/${name}.ctl`), pidFile: at("run/sb.pid") },
    nb: false,
  }));
  const site = parseSite(JSON.stringify({ profile: "kube-ovn", identity: at("node/identity.json"), members }), "s");
  const paths = { "node database": at("node"), "cni configuration": at("cni"), "run files": at("run") };
  const directories = site.profile.directories.slice(0, 4).map((rule) => ({
    ...rule,
    path: paths[rule.holds as keyof typeof paths] ?? rule.path,
    freeBytesMin: rule.holds === "run files" ? runBytesMin : 0,
  }));
  return { ...site, profile: { ...site.profile, directories } };
}

beforeEach(() => {
  // Inside a private temporary directory, the site would count as a sandbox.
  chmodSync(folder, 0o755);
  for (const name of ["db", "run", "cni", "bin"]) mkdirSync(at(name), { recursive: true });
  for (const name of ["db", "run"]) chmodSync(at(name), 0o777);
  writeFileSync(at("db/sb.db"), "");
  writeFileSync(at("kubectl"), KUBECTL, { mode: 0o755 });
  writeFileSync(at("bin/cat"), CAT, { mode: 0o755 });
  writeFileSync(at("bin/ovsdb-tool"), "#!/bin/sh\necho OVN_Southbound\n", { mode: 0o755 });
  const volumes = ["db", "run"].map((name) => `2 1 8:1 /${name} ${at(name)} rw - ext4 /dev/sda1 rw\n`);
  writeFileSync(at("mountinfo"), `1 0 0:1 / / rw - overlay overlay rw\n${volumes.join("")}`);
  for (const name of names) {
    setPods(name, true);
    writeFileSync(at(`run/${name}.ctl`), "");
    if (name !== second) utimesSync(at(`run/${name}.ctl`), 0, 0);
  }
  const path = usePath(`${at("bin")}:${process.env["PATH"]}`);
  return () => path[Symbol.dispose]();
});

test.skipIf(process.platform !== "linux").each([
  [0, []],
  [Number.MAX_SAFE_INTEGER, ["SPACE"]],
])("through a pod, only its volumes are judged: with a need of %d bytes, %j", async (bytesMin, codes) => {
  const site = siteWith(bytesMin);
  const { findings } = await checkDirectories({ site, member: first });
  expect(findings.map(({ code }) => code)).toEqual([...codes, "NOT_IN_POD"]);
  expect(findings.at(-1)).toMatchObject({ severity: "note", message: expect.stringContaining(at("cni")) });

  const ofDoctor = (await askDirectories(reachOf(site, signal))(observation)).filter(({ member }) => member === first);
  expect(ofDoctor.flatMap(({ warnings }) => warnings.map(({ code }) => code))).toEqual(codes);
  expect(ofDoctor.filter(({ isUnread }) => isUnread).map(({ path }) => path)).toEqual([at("node"), at("cni")]);
});

test.skipIf(process.platform !== "linux").each<[string, () => void, number, string[]]>([
  ["ready pods", () => {}, 0, []],
  ["a pod that is not ready on the node that restarted last", () => setPods(second, false), 1, []],
  ["a pod that is not ready on another node", () => setPods(first, false), 0, []],
  ["pods that cannot be listed", () => removeFolder(at(`pods-${second}`)), 1, [second]],
])("with %s, doctor has the gate's reasons, or says that it could not check", async (_, change, count, unread) => {
  change();
  const site = siteWith();
  const ofGate = await reasonsAtHosts(site, placesOf(site, undefined, signal), observation, undefined);
  expect(ofGate).toMatchObject(Array.from({ length: count }, () => ({ code: "PODS_NOT_READY" })));
  const { obstacles, unreadNodes } = await askRestartObstacles(reachOf(site, signal))(judged);
  const repeated = unread.length > 0 ? [] : ofGate.map(({ text }) => ({ text: expect.stringContaining(text) }));
  expect({ obstacles, unreadNodes }).toMatchObject({ obstacles: repeated, unreadNodes: unread });
});
