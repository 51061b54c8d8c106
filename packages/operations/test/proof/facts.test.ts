/** A proof learns which cluster a start script has made. */
import { join } from "node:path";
import { createCluster, inspect } from "@ovnha/dbfile";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { expect, onTestFinished, test } from "vitest";
import { provedFacts } from "../../src/execute/proof/edge/prove.ts";
import { provedCluster } from "../../src/plan/places.ts";
import { serverRef } from "../../src/plan/server.ts";
import { placesOf } from "../../src/survey/edge/places.ts";
import { fakeRunner, makeWorld } from "../support/fake-host.ts";
import { makeSite } from "../support/scene.ts";

test("from the first server that answers, and nothing if none does", async () => {
  const folder = temporaryFolder();
  onTestFinished(() => removeFolder(folder));
  const path = join(folder, "db");
  const schema = { name: "OVN_Northbound", version: "1.0.0", tables: { T: { columns: { n: { type: "integer" } } } } };
  await createCluster({ path, schema, localAddress: "tcp:10.0.0.2:6643" });
  const site = makeSite(undefined, ["n1", "n2"]);
  const servers = site.members.map((member) => {
    const clientSocket = member.name === "n2" ? `${path}.sock` : join(folder, "none.sock");
    return serverRef(
      { ...member, databases: { ...member.databases, nb: { ...member.databases.nb, clientSocket } } },
      "nb",
    );
  });
  const world = makeWorld();
  const runners = { n1: fakeRunner(world, "n1"), n2: fakeRunner(world, "n2") };
  const facts = () => provedFacts({ type: "write", servers }, placesOf(site, runners, undefined));
  expect(await facts()).toEqual({});
  await runners.n2.run("service", ["start", path]);
  const file = await inspect(path);
  expect(await facts()).toEqual({ [provedCluster(schema.name).fact]: "clusterId" in file ? file.clusterId : "none" });
});
