/** OVN was reinstalled without a backup. Only Neutron or Kubernetes still knows the network, and the chassis still have their flows. */
import { rmSync, writeFileSync } from "node:fs";
import { realOvs } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { OvnSite } from "./ovn-site.ts";

const REFILL_FIRST = /no backup, refill.*kube-ovn-controller.*neutron-ovn-db-sync-util/;
const REJECTION =
  "00009|ovsdb_cs|WARN|tcp:10.0.0.1:6642: clustered database server has stale data; trying another server";

test.skipIf(realOvs() === "skip")("the chassis are reset only after Northbound has been refilled", async () => {
  const site = await OvnSite.start(3);
  const adviceOf = async (...args: string[]): Promise<string> => {
    writeFileSync(site.at("m1", "ovn-controller.log"), `${new Date().toISOString()}|${REJECTION}\n`);
    const { out, err } = await site.ovnha(...args);
    return `${out} ${err}`.replaceAll(/\s+/g, " ");
  };
  const expectRefill = async (...args: string[]): Promise<void> => {
    const advice = await adviceOf(...args);
    expect(advice).toMatch(REFILL_FIRST);
    expect(advice).not.toContain("cluster-state-reset");
  };
  await site.judge("doctor");
  await site.stop("m1 northd");
  for (const name of site.names)
    for (const key of ["nb", "sb"]) {
      await site.stop(`${name} ${key}`);
      for (const ending of ["db", "log"]) rmSync(site.at(name, `${key}.${ending}`));
    }
  await Promise.all([site.create("nb"), site.create("sb")]);
  await site.startNorthd("m1");
  await site.nbctl("--wait=sb", "sync");
  await expectRefill("doctor");
  await expectRefill("recover", "--dry-run");
  await expectRefill("doctor", "--accept", "content-lost");

  await site.nbctl("--wait=sb", "lr-add", "refilled");
  expect(await adviceOf("doctor")).toContain("ovn-appctl -t ovn-controller sb-cluster-state-reset");
});
