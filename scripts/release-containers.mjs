// Publishes the image and the Helm chart. The workflow containers.yml runs this after logging in to the registry.
import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { owner } from "./release-files.mjs";
import { manifestOf, root } from "./setup.mjs";
import { output } from "./steps.mjs";

const USAGE = `usage:
  image REGISTRY ARCH     build and push the image for this machine
  chart REGISTRY ARCH...  join those images under one tag, and push the chart
  package IMAGE DIRECTORY only write a chart archive that uses IMAGE`;

const cli = join(root, "packages/cli");
const { version } = manifestOf(root);
const { repository } = owner();
// Registries accept only lower-case names.
const [, account, name] = new URL(repository).pathname.toLowerCase().split("/");
const imageIn = (registry) => `${registry}/${account}/${name}:${version}`;
const work = mkdtempSync(join(tmpdir(), "ovnha-chart-"));

function pushImage(registry, architecture) {
  const tag = `${imageIn(registry)}-${architecture}`;
  const label = `org.opencontainers.image.source=${repository}`;
  // An attestation would turn the image into a list, which `docker manifest` cannot join with another.
  const env = { ...process.env, BUILDX_NO_DEFAULT_ATTESTATIONS: "1" };
  output("docker", ["build", "--file", "deploy/Dockerfile", "--label", label, "--tag", tag, "."], { cwd: cli, env });
  const reported = output("docker", ["run", "--rm", "--read-only", "--network=none", tag, "--version"]);
  if (reported !== version) throw new Error(`the image has ovnha ${reported}, but this checkout is ${version}`);
  output("docker", ["push", tag]);
  return tag;
}

/** The image is an annotation and not a value, because `helm upgrade --reuse-values` keeps the previous chart's default values. */
function packageChart(image, directory) {
  const chart = join(work, "chart");
  cpSync(join(cli, "deploy/chart"), chart, { recursive: true });
  const [, kubectl] = /^ARG KUBECTL_VERSION=(.*)/m.exec(readFileSync(join(cli, "deploy/Dockerfile"), "utf8"));
  const annotations = { defaultImage: image, defaultKubectl: kubectl };
  const fields = `sources: [${JSON.stringify(repository)}]\nannotations: ${JSON.stringify(annotations)}\n`;
  appendFileSync(join(chart, "Chart.yaml"), fields);
  output("helm", ["package", chart, "--app-version", version, "--destination", directory]);
  return join(directory, `ovnha-${version}.tgz`);
}

/** The image goes first, so that no published chart names a missing image. */
function pushChart(registry, ...architectures) {
  const image = imageIn(registry);
  const charts = `oci://${registry}/${account}/charts`;
  const withoutTls = (flag) => (registry.startsWith("127.0.0.1:") ? [flag] : []);
  const parts = architectures.map((architecture) => `${image}-${architecture}`);
  output("docker", ["manifest", "create", "--amend", ...withoutTls("--insecure"), image, ...parts]);
  output("docker", ["manifest", "push", "--purge", ...withoutTls("--insecure"), image]);
  output("helm", ["push", ...withoutTls("--plain-http"), packageChart(image, work), charts]);
  return `${image}\n${charts}/ovnha`;
}

const MODES = new Map([
  ["image", pushImage],
  ["chart", pushChart],
  ["package", packageChart],
]);

try {
  const [mode, ...args] = process.argv.slice(2);
  if (!MODES.has(mode) || args.length < 2) throw new Error(USAGE);
  console.log(MODES.get(mode)(...args));
} catch (error) {
  console.error(`release-containers: ${error.message}`);
  process.exitCode = 1;
} finally {
  rmSync(work, { recursive: true, force: true });
}
