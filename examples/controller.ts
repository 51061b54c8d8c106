/** How does a program keep a whole logical network as it wants it? It describes the network, and applies the difference. */
import { type DesiredRow, type DesiredState, fakeNorthd, openNorthbound } from "@ovnha/ovsdb/ovn";
import { inLab } from "@ovnha/ovsdb/examples";

const about = "Plans and creates switches, ports, a router, NAT, ACLs, a port group and a\nload balancer.";

void inLab({ about, onSite: "prints the plan, and changes nothing" }, async (lab) => {
  await using nb = await openNorthbound(lab.connection());
  const plan = await nb.plan(network([1, 2]));
  console.log(String(plan));
  if (!lab.isOwn) return;

  // The example's own cluster has no ovn-northd.
  await using _northd = await fakeNorthd(lab.connection().remote);
  await plan.apply({ wait: "sb" });
  await nb.untilUp(["vm1", "vm2"]);
  console.log(`\nvm1 and vm2 are up. Applying the same state again: ${await nb.apply(network([1, 2]))}`);
  console.log(`\nReplacing vm2 with vm3:\n${await nb.apply(network([1, 3]), { wait: "sb" })}`);
});

/** Returns two switches behind a router, with NAT, ACLs and a load balancer. The machines are on the switch "web". */
export function network(machines: readonly number[]): DesiredState {
  const ports = machines.map((n) => ({ name: `vm${n}`, addresses: [`02:00:00:00:01:0${n} 192.0.2.1${n}`] }));
  const uplink = (name: string): DesiredRow<"Logical_Switch_Port"> => ({
    name: `${name}-gw`,
    type: "router",
    addresses: ["router"],
    options: { "router-port": `gw-${name}` },
  });
  return {
    owner: "ovnha-example",
    Logical_Switch: [
      { name: "web", ports: [...ports, uplink("web")], load_balancer: ["www"] },
      {
        name: "db",
        ports: [{ name: "db1", addresses: ["02:00:00:00:02:01 198.51.100.11"] }, uplink("db")],
        acls: [{ direction: "to-lport", priority: 900, match: "tcp && tcp.dst != 5432", action: "drop" }],
      },
    ],
    Logical_Router: [
      {
        name: "gw",
        options: { chassis: "hv1" },
        ports: [
          { name: "gw-web", mac: "02:00:00:00:00:01", networks: ["192.0.2.1/24"] },
          { name: "gw-db", mac: "02:00:00:00:00:02", networks: ["198.51.100.1/24"] },
        ],
        nat: [
          { type: "snat", logical_ip: "192.0.2.0/24", external_ip: "203.0.113.1", options: { stateless: "false" } },
        ],
        static_routes: [{ ip_prefix: "0.0.0.0/0", nexthop: "198.51.100.254" }],
      },
    ],
    Port_Group: [
      {
        name: "pg_web",
        ports: ports.map(({ name }) => name),
        acls: [
          {
            direction: "to-lport",
            priority: 1000,
            match: "outport == @pg_web && tcp.dst == 80",
            action: "allow-related",
          },
          { direction: "to-lport", priority: 900, match: "outport == @pg_web && ip4", action: "drop" },
        ],
      },
    ],
    Load_Balancer: [
      { name: "www", protocol: "tcp", vips: { "203.0.113.80:80": machines.map((n) => `192.0.2.1${n}:80`).join() } },
    ],
  };
}
