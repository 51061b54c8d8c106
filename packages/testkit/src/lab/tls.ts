/** Certificates, host names and listeners for a lab that uses TLS. */
import { appendFileSync, copyFileSync, writeFileSync } from "node:fs";
import { Authority } from "../pki.ts";
import type { Host } from "./host.ts";
import { DATABASES, KEYS } from "./server.ts";

/** Where each host has its own certificate and key, and the CA certificate. */
export const TLS_FILES = { ca: "/etc/ovn/ca.pem", cert: "/etc/ovn/cert.pem", key: "/etc/ovn/key.pem" } as const;

/** Gives each host a certificate, and the names of all hosts. A certificate names no IP address, so clients must use the name. */
export async function installCertificates(hosts: readonly Host[], directory: string): Promise<void> {
  const authority = await new Authority(directory, "pki").make();
  const names = hosts.map(({ address, networkName }) => `${address} ${networkName}\n`).join("");
  for (const host of hosts) {
    const issued = await authority.issue({ file: host.name, commonName: host.name, names: `DNS:${host.networkName}` });
    for (const file of ["ca", "cert", "key"] as const) copyFileSync(issued[file], host.path(TLS_FILES[file]));
    appendFileSync(host.path("etc/hosts"), names);
    writeFileSync(host.path("etc/default/ovn-host"), `OVN_CTL_OPTS="${tlsOptions("controller").join(" ")}"\n`);
  }
}

/** Returns the ovn-ctl options that give a daemon the host's certificate. */
export function tlsOptions(daemon: "nb-db" | "sb-db" | "northd" | "controller"): string[] {
  const { ca, cert, key } = TLS_FILES;
  return [`--ovn-${daemon}-ssl-ca-cert=${ca}`, `--ovn-${daemon}-ssl-cert=${cert}`, `--ovn-${daemon}-ssl-key=${key}`];
}

/** Opens the client ports. As on most TLS sites, the listeners are rows of the databases, so a rebuild must preserve them. */
export async function addTlsListeners(member: Host): Promise<void> {
  for (const key of KEYS)
    await member.run(`ovn-${key}ctl`, "--no-leader-only", "set-connection", `pssl:${DATABASES[key].clientPort}`);
}
