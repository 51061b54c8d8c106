// A live dashboard: one line whenever the number of switches, or what is known about the cluster, changes.
// Usage: dashboard.mts REMOTE,REMOTE,…
import { assess, siteOfRemotes, watch } from "@ovnha/ovsdb/cluster";
import { openDatabase } from "@ovnha/ovsdb";

const remotes = (process.argv[2] ?? "tcp:127.0.0.1:6641").split(",");
const state = { switches: 0, health: "unknown", leader: "none" };
let shown = "";
function show(): void {
  const line = `${state.switches} switches, ${state.health}, led by ${state.leader}`;
  if (line !== shown) console.log(line);
  shown = line;
}

async function countSwitches(): Promise<void> {
  await using db = await openDatabase("OVN_Northbound", { remote: remotes });
  const nb = await db.replicate({ Logical_Switch: ["name"] });
  for await (const _ of nb.Logical_Switch!.changes()) {
    state.switches = nb.Logical_Switch!.size;
    show();
  }
}

async function watchCluster(): Promise<void> {
  for await (const { observation } of watch(siteOfRemotes(remotes.join(","), undefined))) {
    const [northbound] = assess(observation).databases;
    state.health = northbound?.health ?? "unknown";
    state.leader = northbound?.leader?.member ?? "none";
    show();
  }
}

await Promise.all([countSwitches(), watchCluster()]);
