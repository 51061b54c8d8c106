// Follows a Northbound database in one of several ways, and prints a line when it is ready and after each change.
import { writeSync } from "node:fs";
import { openNorthbound } from "@ovnha/ovsdb/ovn";

const [remote, way] = process.argv.slice(2);
const nb = await openNorthbound({ remote });
const report = () => writeSync(1, "\n");

/** 2,000 ports on 20 switches, which have nothing to do with the pods. */
const desired = () => ({
  owner: "bench",
  Logical_Switch: Array.from({ length: 20 }, (_, sw) => ({
    name: `sw${sw}`,
    ports: Array.from({ length: 100 }, (_, port) => ({ name: `vm${sw}-${port}` })),
  })),
});

const ways = {
  async set() {
    const { Port_Group: groups } = await nb.replicate({ Port_Group: true });
    const [port] = groups.rows()[0].ports;
    groups.referringTo(port);
    groups.on("update", () => report(groups.referringTo(port)));
  },
  async map() {
    const { Load_Balancer: balancers } = await nb.replicate({ Load_Balancer: true });
    balancers.on("update", report);
  },
  async view() {
    const groups = await nb.view("Port_Group", { name: true, ports: { name: true, up: true } });
    groups.on("update", report);
  },
  async untilUp() {
    const { Logical_Switch_Port: ports } = await nb.replicate({ Logical_Switch_Port: ["name", "up"] });
    nb.untilUp(
      ports.rows().map(({ name }) => name),
      { timeoutMs: 600_000 },
    );
    ports.on("update", report);
    // The server answers in order, so the wait has its rows after this.
    await nb.select("NB_Global");
  },
  async apply() {
    await nb.apply(desired());
    const { NB_Global: counters } = await nb.replicate({ NB_Global: ["hv_cfg"] });
    counters.on("update", report);
  },
  async keep() {
    await ways.apply();
    nb.keep(desired, { lock: "bench" });
  },
};
await ways[way]();
report();
