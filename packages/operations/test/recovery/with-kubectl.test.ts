/** The runbook of a site that only kubectl reaches. The trial `runbook` of the Kubernetes lab follows a whole one. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import type { Site } from "@ovnha/cluster";
import { parseSite } from "@ovnha/cluster/internal";
import { inspect, replay } from "@ovnha/dbfile";
import { realOvs, removeFolder, temporaryFolder } from "@ovnha/testkit";
import { writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { runbook } from "../../src/index.ts";
import { hostsOf, NB, observed, SB, State } from "../rehearse/states.ts";

const members = [1, 2, 3].map((n) => ({ name: `m${n}`, address: `10.0.0.${n}` }));
const written = parseSite(JSON.stringify({ profile: "kube-ovn", members }), "site.yaml");
const site: Site = {
  ...written,
  members: written.members.map((member) => ({
    ...member,
    host: { kind: "pod", context: "prod", node: member.name, filePod: { containers: [{}] } },
  })),
};

function stepsAfter(...wiped: number[]) {
  const observation = observed(...[NB, SB].map((database) => new State(3, database).with("wiped", ...wiped)));
  return runbook(site, { observation, hosts: hostsOf(site, observation) }).sections.flatMap(({ steps }) => steps);
}

test.each([[[3]], [[1, 2]]])("with the members %j wiped, every action is a command for this machine", (wiped) => {
  const steps = stepsAfter(...wiped);
  expect(steps.map(({ phase }) => phase)).toContain("place");
  const lines = steps.flatMap((step) => step.lines ?? ["none"]);
  expect(lines.filter((line) => !/^\$ (kubectl|sh -c) /.test(line))).toEqual([]);
  expect(lines.filter((line) => line.includes(" job/") && !line.includes("--context=prod"))).toEqual([]);
});

test.skipIf(realOvs() === "skip")("its commands make finished files with the rows of the source", async (context) => {
  const folder = temporaryFolder();
  context.onTestFinished(() => removeFolder(folder));
  const inside = (name: string): string => join(folder, name);
  const name = `it's "a" \\ $b\n`;
  const schema = { name: NB, tables: { Logical_Switch: { columns: { name: { type: "string" } } } } };
  const insert = [NB, { op: "insert", table: "Logical_Switch", row: { name } }];
  writeFileSync(inside("schema"), JSON.stringify(schema));
  execFileSync("ovsdb-tool", ["create", inside("rows"), inside("schema")]);
  execFileSync("ovsdb-tool", ["transact", inside("rows"), JSON.stringify(insert)]);
  execFileSync("ovsdb-tool", ["create-cluster", inside("nb.source.db"), inside("rows"), "tcp:10.0.0.3:6643"]);

  const steps = stepsAfter(1, 2).filter(({ id }) => id === "convert.nb" || id === "create.nb");
  for (const line of steps.flatMap(({ lines = [] }) => lines))
    execFileSync("sh", ["-c", line.replace(/^.*? -- /, "").replaceAll(" /tmp/", ` ${folder}/`)], { stdio: "pipe" });

  const files = members.map((member) => inside(`nb.${member.name}.db`));
  execFileSync("ovsdb-tool", ["check-cluster", ...files]);
  for (const file of files) {
    expect(await inspect(file)).toMatchObject({ format: "clustered", name: NB });
    const table = (await replay(file)).content.tables.get("Logical_Switch");
    expect([...(table?.uuids() ?? [])].map((uuid) => table?.json(uuid))).toEqual([{ name }]);
  }
});
