/** What the Kubernetes lab needs from this machine. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { findLack } from "../lab/machine.ts";

const FETCH = fileURLToPath(new URL("../../fetch-kubernetes.sh", import.meta.url));
const PACKAGES = { "/usr/bin/ip": "iproute2", "/usr/bin/openssl": "openssl", "/usr/sbin/mkfs.ext4": "e2fsprogs" };

/** Returns why this machine cannot run the lab, also after {@link fetchPrograms}. Undefined: it can. */
export function whyNoKubernetes(): string | undefined {
  return findLack(PACKAGES);
}

export function isFetched(): boolean {
  return existsSync(`${execFileSync(FETCH, ["--where"], { encoding: "utf8" }).trim()}/complete`);
}

/** Returns the folder with the programs. The first call on a machine downloads them. */
export function fetchPrograms(): string {
  return execFileSync(FETCH, { encoding: "utf8", stdio: ["ignore", "pipe", "inherit"] }).trim();
}

/** Whether tests can start the lab. They download nothing. Once the programs are there, OVNHA_REQUIRE_OVS=1 forbids skipping. */
export function canKubernetes(): boolean {
  if (process.platform !== "linux" || !isFetched()) return false;
  const why = whyNoKubernetes();
  if (why !== undefined && process.env["OVNHA_REQUIRE_OVS"] === "1")
    throw new Error(`OVNHA_REQUIRE_OVS=1 is set, but ${why}`);
  return why === undefined;
}
