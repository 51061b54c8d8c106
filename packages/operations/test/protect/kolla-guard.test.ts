/** Runs the part of Kolla's guard that admits a newly deployed member, with a mock of the container engine. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseSite } from "@ovnha/cluster/internal";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { expect, onTestFinished, test } from "vitest";
import { guardOf, PROGRAM } from "../../src/protect/units.ts";

/** Prints the template of --format for the container in the environment. */
const ENGINE = `#!/bin/sh
echo "$4" | sed "s/{{.State.Status}}/$STATUS/; s/{{.State.StartedAt}}/$STARTED/"`;

test.skipIf(process.platform !== "linux").each([
  ["a new container of Docker", "created", "0001-01-01T00:00:00Z", true],
  ["a new container of Podman", "created", "0001-01-01 00:00:00 +0000 UTC", true],
  ["a stopped container", "exited", "2026-05-04T10:00:00.1Z", false],
  ["a container of older Podman after a power cut", "created", "2026-05-04 10:00:00.1 +0000 UTC", false],
])("with a new volume and %s", (_container, STATUS, STARTED, isAdmitted) => {
  const root = temporaryFolder();
  onTestFinished(() => removeFolder(root));
  const site = parseSite("profile: kolla\nmembers: [{ name: m1, address: 10.0.0.1, ssh: m1 }]", "site");
  const active = ["nb", "sb"].map((key) => `kolla-ovn_${key}_db-container.service`);
  const lines = guardOf(site, site.members[0]!, active)?.changes["Type=oneshot"] ?? "";
  const [, command = ""] = /^ExecStartPre=-(.*)/m.exec(lines.replaceAll("\\\n", " ")) ?? [];
  mkdirSync(join(root, "ovn_nb_db"));
  writeFileSync(join(root, "docker"), ENGINE, { mode: 0o755 });
  writeFileSync(join(root, "program"), `#!/bin/sh\ntouch ${root}/admitted`, { mode: 0o755 });
  const line = command
    .replaceAll("$$", "$")
    .replaceAll("%i", "nb")
    .replaceAll("/var/lib/docker/volumes", root)
    .replace(PROGRAM, join(root, "program"));
  spawnSync("sh", ["-c", line], { env: { PATH: `${root}:${process.env["PATH"]}`, STATUS, STARTED } });
  expect(existsSync(join(root, "admitted"))).toBe(isAdmitted);
});
