/** The network of examples/controller.ts, made by the reconciler and by ovn-nbctl. OVNHA_LAB_OVS adds another release. */
import { execFileSync } from "node:child_process";
import { realOvs } from "../../packages/testkit/src/index.ts";
import { expect, test } from "vitest";
import { FOLDER } from "../../examples/test/support.ts";
import { type DesiredState, openSouthbound } from "../../packages/ovn/src/index.ts";
import { factsOf, type Ovn, startOvn } from "../../packages/ovn/test/support/ovn.ts";

/** Returns the example's network. Importing the example also starts it, so a child process does that with `--help`. */
function network(machines: readonly number[]): DesiredState {
  const program = `import("./controller.ts").then(({ network }) => console.log(JSON.stringify(network([${machines}]))))`;
  const args = ["--conditions=ovnha-source", "--eval", program, "--", "--help"];
  const printed = execFileSync(process.execPath, args, { cwd: FOLDER, encoding: "utf8", timeout: 60_000 });
  return JSON.parse(printed.trim().split("\n").at(-1) ?? "") as DesiredState;
}

const uplink = (name: string): string[] => [
  `lsp-add|${name}|${name}-gw`,
  `lsp-set-type|${name}-gw|router`,
  `lsp-set-addresses|${name}-gw|router`,
  `lsp-set-options|${name}-gw|router-port=gw-${name}`,
];
const machine = (n: number): string[] => [
  `lsp-add|web|vm${n}`,
  `lsp-set-addresses|vm${n}|02:00:00:00:01:0${n} 192.0.2.1${n}`,
];
const CREATE = [
  ...["ls-add|web", "ls-add|db", ...machine(1), ...machine(2), ...uplink("web"), ...uplink("db")],
  "lsp-add|db|db1",
  "lsp-set-addresses|db1|02:00:00:00:02:01 198.51.100.11",
  "acl-add|db|to-lport|900|tcp && tcp.dst != 5432|drop",
  "lr-add|gw",
  "set|Logical_Router|gw|options:chassis=hv1",
  "lrp-add|gw|gw-web|02:00:00:00:00:01|192.0.2.1/24",
  "lrp-add|gw|gw-db|02:00:00:00:00:02|198.51.100.1/24",
  "lr-nat-add|gw|snat|203.0.113.1|192.0.2.0/24",
  "lr-route-add|gw|0.0.0.0/0|198.51.100.254",
  "pg-add|pg_web|vm1|vm2",
  "acl-add|pg_web|to-lport|1000|outport == @pg_web && tcp.dst == 80|allow-related",
  "acl-add|pg_web|to-lport|900|outport == @pg_web && ip4|drop",
  "lb-add|www|203.0.113.80:80|192.0.2.11:80,192.0.2.12:80|tcp",
  "ls-lb-add|web|www",
];
const REPLACE = [
  ...["lsp-del|vm2", ...machine(3), "pg-set-ports|pg_web|vm1|vm3"],
  "--may-exist|lb-add|www|203.0.113.80:80|192.0.2.11:80,192.0.2.13:80|tcp",
];

/** NB_Global has random options of ovn-northd. */
async function contentOf({ nb, remote, nbctl }: Ovn): Promise<{ rows: string[]; bindings: string[] }> {
  // ovn-northd writes `up` of new ports in a later round.
  await nbctl("--wait=sb", "sync");
  await nbctl("--wait=sb", "sync");
  await using sb = await openSouthbound({ remote });
  const bindings = (await sb.select("Port_Binding", { columns: ["logical_port"] })).map((row) => row.logical_port);
  return { rows: (await factsOf(nb)).filter((fact) => !fact.startsWith("NB_Global")), bindings: bindings.sort() };
}

const other = process.env["OVNHA_LAB_OVS"];

test.skipIf(realOvs() === "skip").each(["installed", ...(other ? [other] : [])])(
  "the rows equal those of ovn-nbctl, apart from the marks: %s",
  async (name) => {
    const release = name === "installed" ? undefined : name;
    await using ours = await startOvn(release);
    await using theirs = await startOvn(release);
    for (const [machines, commands] of [[[1, 2], CREATE] as const, [[1, 3], REPLACE] as const]) {
      const desired = network(machines);
      await ours.nb.apply(desired, { wait: "sb" });
      for (const command of commands) await theirs.nbctl(...command.split("|"));
      const content = await contentOf(ours);
      expect(content).toEqual(await contentOf(theirs));
      expect(content.bindings).toContain(`vm${machines[1]}`);
      expect((await ours.nb.plan(desired)).changes).toEqual([]);
    }
  },
);
