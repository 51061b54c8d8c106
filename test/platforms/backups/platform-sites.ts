/** The site file that `init` writes for each platform profile, found through mocks of ssh and kubectl. */
import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { removeFolder, temporaryFolder } from "../../../packages/testkit/src/index.ts";
import { expect, onTestFinished, vi } from "vitest";
import { type Platform, PLATFORMS, writePlatform } from "../../../packages/operations/test/profiles/platforms.ts";
import { run } from "../../../packages/cli/test/support/terminal.ts";

type Installation = Platform & {
  /** A systemd unit file that identifies the packages. */
  readonly unit?: string;
  /** What `systemctl is-active` prints for ovn-northd and the two databases. */
  readonly unitStates?: string;
};

const PACKAGED: Omit<Platform, "profile"> = {
  containers: () => [""],
  run: ["/var/run/ovn"],
  file: (key) => `/var/lib/ovn/ovn${key}_db.db`,
  host: (_, index) => `tcp:10.0.0.${index + 1}`,
};
const RPM_UNIT = "/lib/systemd/system/ovn-db@.service";

export const INSTALLATIONS: readonly Installation[] = [
  { ...PACKAGED, profile: "debian", unit: "/lib/systemd/system/ovn-ovsdb-server-nb.service" },
  { ...PACKAGED, profile: "rpm", unit: RPM_UNIT, unitStates: "active active active" },
  { ...PACKAGED, profile: "rpm-northd", unit: RPM_UNIT, unitStates: "active inactive inactive" },
  { ...PACKAGED, profile: "upstream", file: (key) => `/etc/ovn/ovn${key}_db.db` },
  ...PLATFORMS,
];

/** Adds the questions that the platform's mock does not answer. Each Kolla controller has one relay, which is the default. */
function sshMock(directory: string, { host, unitStates = "" }: Installation): string {
  const listener = `p${host("nb", 0).split(":")[0]}`;
  return `#!/bin/sh
case "$*" in
  *kolla-ovn_sb_db_relay_*) echo ovnha-ssh-started; echo "relay 1 ptcp:16641" ;;
  *ovnnb_db.ctl*list-remotes*) echo ovnha-ssh-started; echo ${listener}:6641 ;;
  *ovnsb_db.ctl*list-remotes*) echo ovnha-ssh-started; echo ${listener}:6642 ;;
  *"systemctl is-active"*) echo ovnha-ssh-started; printf '%s\\n' ${unitStates} ;;
  *) exec '${directory}/platform-ssh' "$@" ;;
esac
`;
}

/** Runs `init` on a healthy platform, and returns the path of the site file. The mocks stay on the PATH until the test ends. */
export async function initSite(installation: Installation): Promise<string> {
  const directory = temporaryFolder();
  onTestFinished(() => {
    vi.unstubAllEnvs();
    removeFolder(directory);
  });
  writePlatform(directory, installation);
  renameSync(join(directory, "ssh"), join(directory, "platform-ssh"));
  writeFileSync(join(directory, "ssh"), sshMock(directory, installation), { mode: 0o700 });
  if (installation.unit !== undefined) {
    const unit = join(directory, "at/10.0.0.1", installation.unit);
    mkdirSync(dirname(unit), { recursive: true });
    writeFileSync(unit, "");
  }
  vi.stubEnv("PATH", `${directory}:${process.env["PATH"]}`);

  const pod = installation.pod?.("nb", 0);
  const start = pod === undefined ? ["--ssh", "root@10.0.0.1"] : ["--pod", `${installation.cluster?.[0]}/${pod}`];
  const path = join(directory, "site.yaml");
  const { code, err } = await run("init", ...start, path);
  expect(code, err).toBe(0);
  return path;
}
