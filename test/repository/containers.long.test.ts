/** Publishes the image and the chart with real Docker and Helm, to a loopback registry on a lab host that has no route out. */
import { copyFileSync, cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { VERSION } from "../../packages/cli/src/version.ts";
import { TOP } from "../../packages/testkit/src/ci/jobs.ts";
import { fetchPrograms, isFetched } from "../../packages/testkit/src/kubernetes/programs.ts";
import { startDocker, whyNoDocker } from "../../packages/testkit/src/lab/docker.ts";
import { Host } from "../../packages/testkit/src/lab/host.ts";
import { startHub } from "../../packages/testkit/src/lab/hub.ts";
import { canLab } from "../../packages/testkit/src/lab/machine.ts";
import { ovnhaProgram } from "../../packages/testkit/src/ovnha-program.ts";
import { waitFor } from "../../packages/testkit/src/wait-for.ts";

const REGISTRY = "127.0.0.1:5000";
const SETTINGS = {
  version: 0.1,
  storage: { filesystem: { rootdirectory: "/root/registry" } },
  http: { addr: REGISTRY },
};

/** The lab cannot pull the Dockerfile's base images. This one has the real Node.js and tini, and mocks of apt-get and kubectl. */
const IMPORT_BASES = `mkdir -p base/etc base/bin base/usr/local/lib; cd base
programs="/bin/sh /usr/bin/env /bin/rm /bin/chmod /bin/ln /usr/bin/install /usr/local/bin/node"
cp -L --parents $programs $(ldd $programs | grep -o '/[^ ]* ' | sort -u) .
cp /usr/bin/tini-static bin/tini; cp /bin/true bin/apt-get; cp /bin/true bin/kubectl
echo node:x:1000:1000::/:/bin/sh >etc/passwd; echo node:x:1000: >etc/group
tar -c . | docker import --change 'ENV PATH=/usr/local/bin:/usr/bin:/bin' - base
dockerfile=../clone/packages/cli/deploy/Dockerfile
docker tag base "$(sed -n 's/^FROM \\(.*node.*\\)/\\1/p' $dockerfile)"
docker tag base "registry.k8s.io/kubectl:$(sed -n 's/^ARG KUBECTL_VERSION=//p' $dockerfile)"`;

const canRun = canLab() && whyNoDocker() === undefined && isFetched();

test.skipIf(!canRun)("the published chart names the published image", { timeout: 600_000 }, async () => {
  const hub = await startHub();
  onTestFinished(() => hub.end());
  const host = new Host(hub, "builder", "10.77.0.1", false, false);
  await host.make();
  for (const path of ["scripts", "packages/cli/deploy"])
    cpSync(join(TOP, path), host.path(`root/clone/${path}`), { recursive: true });
  const config = { repository: "https://github.com/Acme/watch", scope: "@acme" };
  writeFileSync(host.path("root/clone/package.json"), JSON.stringify({ version: VERSION, config }));
  mkdirSync(host.path("root/clone/packages/cli/dist"));
  copyFileSync(await ovnhaProgram(), host.path("root/clone/packages/cli/dist/ovnha.mjs"));
  copyFileSync(join(fetchPrograms(), "bin/helm"), host.path("root/helm"));
  writeFileSync(host.path("root/registry.yaml"), JSON.stringify(SETTINGS));
  await host.powerOn();
  const sh = (line: string) => host.run("sh", "-ec", `PATH=/root:/usr/bin:$PATH; ${line}`);
  await startDocker(host, "/root/docker");
  await sh("systemd-run docker-registry serve /root/registry.yaml");
  await waitFor(() => sh(`curl -s ${REGISTRY}/v2/`).catch(() => false), { what: "the registry" });
  await sh(IMPORT_BASES);

  const release = (mode: string) =>
    sh(`/usr/local/bin/node clone/scripts/release-containers.mjs ${mode} ${REGISTRY} own`);
  const render = `helm template oci://${REGISTRY}/acme/charts/ovnha --plain-http --set 'gate.enabled=true,keeper.may={heal}'`;
  await expect(release("chart")).rejects.toThrow("manifest");
  await expect(sh(render)).rejects.toThrow();
  await release("image");
  await release("chart");

  const image = `${REGISTRY}/acme/watch:${VERSION}`;
  const imagesOf = async (line: string) => new Set((await sh(line)).match(/(?<=image: ")[^"]+/g));
  expect(await imagesOf(render)).toEqual(new Set([image]));
  expect(await imagesOf(`${render} --set image=own:1`)).toEqual(new Set(["own:1"]));
  expect(await sh(`docker run --network=none ${image} --version 2>/dev/null`)).toBe(`${VERSION}\n`);
});
