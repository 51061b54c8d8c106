// A temporary npm registry on loopback. It stores our packages, and gets only other authors' packages from the user's registry.
import assert from "node:assert/strict";
import { fork } from "node:child_process";
import { once } from "node:events";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { archiveName } from "./build.mjs";
import { write } from "./build-types.mjs";
import { publishArchives } from "./release-publish.mjs";
import { mainPackage, manifestOf, publicPackages, root } from "./setup.mjs";
import { download, output } from "./steps.mjs";

const VERDACCIO = "verdaccio@6.10.4";
const START_MS = 120_000;

function verdaccioConfig(directory) {
  const setting = (name) => output("npm", ["config", "get", name]);
  const proxy = setting("https-proxy");
  return {
    storage: join(directory, "storage"),
    max_body_size: "100mb",
    web: { enable: false },
    log: { type: "stdout", format: "json", level: "fatal" },
    https_proxy: proxy === "null" ? process.env.HTTPS_PROXY : proxy,
    uplinks: { upstream: { url: setting("registry") } },
    packages: {
      "@ovnha/*": { access: "$all", publish: "$all" },
      "**": { access: "$all", proxy: "upstream" },
    },
  };
}

/**
 * Returns an environment in which package managers know only this registry. It has none of the user's tokens or scoped
 * registries, and its own caches, so that a test build never appears later under the name of a release.
 */
function isolatedEnvironment(directory, url) {
  const home = join(directory, "home");
  const userconfig = join(home, ".npmrc");
  // npm refuses to publish without a token, although this registry needs none.
  const settings = [
    `registry=${url}`,
    `${url.slice("http:".length)}:_authToken=unused`,
    "update-notifier=false",
    "audit=false",
  ];
  write(userconfig, `${settings.join("\n")}\n`);
  return {
    PATH: process.env.PATH,
    HOME: home,
    npm_config_userconfig: userconfig,
    npm_config_globalconfig: join(home, "no-global-config"),
  };
}

/** Publishes as a release does. The first run fails after the main package, and the second must add the rest. */
function publishWithInterruption(archives, directory, { url, env }) {
  const flags = [`--registry=${url}`, `--userconfig=${env.npm_config_userconfig}`, "--loglevel=error"];
  const options = { cwd: directory, env };
  const main = archiveName(manifestOf(mainPackage));
  const incomplete = join(directory, "incomplete");
  cpSync(join(archives, main), join(incomplete, main));
  assert.throws(() => publishArchives(incomplete, flags, { ...options, stdio: "ignore" }));
  const rest = publicPackages().filter((source) => source !== mainPackage);
  assert.deepEqual(
    publishArchives(archives, flags, options),
    rest.map((source) => manifestOf(source).name),
  );
}

/** Starts the registry with this Node.js binary, and keeps its files in `directory`. */
export async function startRegistry(directory, execPath) {
  const config = join(directory, "config.yaml");
  write(config, JSON.stringify(verdaccioConfig(directory)));
  const child = fork(join(root, "scripts", "published-verdaccio.mjs"), [download(VERDACCIO, "verdaccio"), config], {
    execPath,
  });
  const exited = once(child, "exit");
  const stop = () => {
    child.kill("SIGKILL");
    return exited;
  };
  const late = setTimeout(stop, START_MS);
  const [port] = await Promise.race([once(child, "message"), exited.then(() => [])]);
  clearTimeout(late);
  if (port === undefined) throw new Error(`${VERDACCIO} exited, or did not listen within ${START_MS / 1000} s.`);
  const url = `http://127.0.0.1:${port}/`;
  const env = isolatedEnvironment(directory, url);
  return { url, env, stop, publish: (archives) => publishWithInterruption(archives, directory, { url, env }) };
}
