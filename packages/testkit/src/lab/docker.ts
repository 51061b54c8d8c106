/** Debian's Docker engine on a host of the lab. It has no network of its own, and pulls nothing. */
import { mkdirSync, writeFileSync } from "node:fs";
import type { Host } from "./host.ts";
import { findLack } from "./machine.ts";

const UNIT = `[Service]
Type=notify
ExecStart=/usr/sbin/dockerd
Delegate=yes
KillMode=process

[Install]
WantedBy=multi-user.target
`;

/** Returns why the lab's hosts cannot run Docker and a registry, with the remedy. */
export function whyNoDocker(): string | undefined {
  return findLack({ "/usr/sbin/dockerd": "docker.io", "/usr/bin/docker-registry": "docker-registry" });
}

/** Enables and starts the engine, with its images, containers and volumes in `directory`. */
export async function startDocker(host: Host, directory: string): Promise<void> {
  const why = whyNoDocker();
  if (why !== undefined) throw new Error(why);
  const settings = {
    "data-root": directory,
    "storage-driver": "vfs",
    bridge: "none",
    iptables: false,
    "ip-forward": false,
  };
  mkdirSync(host.path("etc/docker"), { recursive: true });
  writeFileSync(host.path("etc/docker/daemon.json"), JSON.stringify(settings));
  writeFileSync(host.path("etc/systemd/system/docker.service"), UNIT);
  await host.run("systemctl", "enable", "--now", "docker");
}
