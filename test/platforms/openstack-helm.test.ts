/** What the commands print before they delete a pod of openstack-helm, against a stand-in for kubectl. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { discoverSite } from "../../packages/cluster/src/reach/edge/discover.ts";
import { removeFolder, temporaryFolder } from "../../packages/testkit/src/index.ts";
import { expect, onTestFinished, test, vi } from "vitest";
import { PLATFORMS, writePlatform } from "../../packages/operations/test/profiles/platforms.ts";
import { run } from "../../packages/cli/test/support/terminal.ts";

test("a dry run of restart names the pod that would not come back", async () => {
  const folder = temporaryFolder();
  onTestFinished(() => {
    vi.unstubAllEnvs();
    removeFolder(folder);
  });
  writePlatform(folder, PLATFORMS.find(({ profile }) => profile === "openstack-helm")!);
  vi.stubEnv("PATH", `${folder}:${process.env["PATH"]}`);
  const [site, pod] = [join(folder, "site.yaml"), join(folder, "ovn-ovsdb-sb-1.json")];
  writeFileSync(site, (await discoverSite({ pod: "openstack/ovn-ovsdb-nb-0" })).text);
  writeFileSync(pod, readFileSync(pod, "utf8").replace("persistentVolumeClaim", "emptyDir"));

  const { code, out, err } = await run("restart", "--site", site, "--dry-run");
  expect(`${code} ${out}${err}`.replace(/\s+/g, " ")).toMatch(
    /^1 .*CANNOT_COME_BACK: ovn-ovsdb-sb-1: the database file/,
  );
  expect(out).not.toContain("ovnha doctor");
});
