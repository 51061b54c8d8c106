/** A real ovn-northd reads the empty Northbound of a wiped member, and erases the real Southbound. */
import { mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { observe, readSite } from "@ovnha/cluster";
import { Examiner, prepareRecovery } from "@ovnha/operations";
import { realOvs, SCHEMAS, temporaryFolder, waitFor } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import { OvnSite } from "./ovn-site.ts";

/** Wipes m3, whose own ovn-northd becomes active on its empty databases. The instance on `holder` then gets the real lock. */
async function erasedBy(holder: string): Promise<OvnSite> {
  const site = await OvnSite.start(3);
  const on = (member: string, key: string): string => `unix:${site.at(member, `${key}.sock`)}`;
  for (const key of ["nb", "sb"] as const) {
    await site.stop(`m3 ${key}`);
    rmSync(site.at("m3", `${key}.db`));
    await site.create(key, key === "nb" ? SCHEMAS.northbound : SCHEMAS.southbound, ["m3"]);
  }
  const real = (key: string): string => `${on("m1", key)},${on("m2", key)}`;
  await site.startNorthd("m3", { nb: on("m3", "nb"), sb: on("m3", "sb") });
  // The empty cluster gets the higher log index.
  for (let count = 0; count < 20; count++) await site.nbctl(`--db=${on("m3", "nb")}`, "--wait=sb", "sync");
  mkdirSync(join(site.folder, holder), { recursive: true });
  await site.stop("m1 northd");
  await site.startNorthd(holder, { nb: on("m3", "nb"), sb: real("sb") });
  const isErased = async () => (await site.sbctl(`--db=${real("sb")}`, "list", "Datapath_Binding")) === "";
  await waitFor(isErased, { what: "the erasure" });
  await site.startNorthd("m1", { nb: on("m1", "nb"), sb: on("m1", "sb") });
  const isWaiting = () => readFileSync(site.at("m1", "ovn-northd.log"), "utf8").includes("sb.sock: connected");
  await waitFor(isWaiting, { what: "the standby" });
  return site;
}

/** Expects the notice from doctor, from a recovery without saved state, and at the keeper's depth during a database fault. */
async function expectNotice(lab: OvnSite, text: RegExp): Promise<void> {
  const site = await readSite(lab.path);
  using examiner = new Examiner(site, { depth: "databases" });
  const results = [
    await examiner.judge(await observe(site)),
    (await prepareRecovery(site, { stateFolder: temporaryFolder(), variationsMax: 2 })).survey,
    await lab.judge("doctor"),
  ];
  for (const { notices } of results)
    expect(notices).toMatchObject([{ code: "southbound-erased", text: expect.stringMatching(text) }]);
}

describe.skipIf(realOvs() === "skip")("an erased Southbound", { timeout: 240_000 }, () => {
  test("is attributed to the member that holds the real lock, also when the wiped member is unreachable", async () => {
    const site = await erasedBy("m2");
    const blame = /ovn-northd on m2 holds .*m3\/nb\.sock/;
    await expectNotice(site, blame);
    // Established connections outlive the socket files.
    for (const file of ["nb.sock", "nb.ctl", "nb.db", "sb.sock", "sb.ctl", "sb.db"]) rmSync(site.at("m3", file));
    await expectNotice(site, blame);
  });

  test("is attributed to an unknown host if no member holds the real lock", async () => {
    await expectNotice(await erasedBy("other"), /host that ovnha cannot see/);
  });
});
