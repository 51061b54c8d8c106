/** A lab with backups, `ovnha metrics --listen` and Prometheus, and the faults that must fire an alert. */
import { once } from "node:events";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer, type Server } from "node:net";
import { join } from "node:path";
import { type Prometheus, startPrometheus } from "../prometheus.ts";
import { waitFor } from "../wait-for.ts";
import type { Host } from "./host.ts";
import { finished } from "./hub.ts";
import type { Lab } from "./lab.ts";

const EXPORTER_PORT = 9476;
const EXPORTER_S = 900;

export type Alarm = {
  readonly fault: string;
  /** Selects the alert among the series `ALERTS`. */
  readonly labels: string;
  readonly command: string;
  readonly make: (lab: Lab) => unknown;
};

/** They can be made together: only m2 loses its servers, so each database keeps its quorum. */
export const ALARMS: readonly Alarm[] = [
  {
    fault: "a killed member",
    labels: 'alertname="OvnClusterMemberDown", member="m2", database="OVN_Northbound"',
    command: "ovnha doctor",
    make: (lab) => lab.server("m2", "nb").service("crash"),
  },
  {
    fault: "a wiped disk",
    labels: 'alertname="OvnClusterFileMissing", database="OVN_Southbound"',
    command: "ovnha recover",
    async make(lab) {
      const server = lab.server("m2", "sb");
      await server.service("crash");
      rmSync(server.host.path(server.file));
    },
  },
  {
    fault: "a dead ovn-northd",
    labels: 'alertname="OvnNorthdDown"',
    command: "ovnha doctor",
    make: (lab) => Promise.all(lab.members.map((host) => host.service("crash", "ovn-northd"))),
  },
  {
    fault: "a full disk",
    labels: 'alertname="OvnClusterDiskFull", severity="critical", database="OVN_Northbound"',
    command: "ovnha doctor",
    make: (lab) => lab.member("m2").fillDisk(),
  },
  {
    fault: "a stale backup",
    labels: 'alertname="OvnBackupStale", database="OVN_Northbound"',
    command: "ovnha backup take",
    make(lab) {
      const createdAt = new Date(Date.now() - 27 * 3_600_000).toISOString();
      const folder = lab.operator.host.path("backups");
      for (const path of readdirSync(folder).map((name) => join(folder, name)))
        if (path.endsWith(".manifest.json"))
          writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, "utf8")), createdAt }));
    },
  },
];

/** Prometheus runs outside the lab. Each of its connections reaches the exporter through the pipes of a process on the host. */
async function forwardToExporter(host: Host): Promise<Server> {
  const server = createServer((socket) => {
    const child = host.start(
      ["bash", "-c", `exec 3<>/dev/tcp/127.0.0.1/${EXPORTER_PORT}; cat <&0 >&3 & cat <&3; kill $!`],
      EXPORTER_S,
    );
    socket.on("error", () => {}).pipe(child.stdin);
    child.stdout.pipe(socket);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return server;
}

/** Takes a backup, and resolves when Prometheus has seen ovn-northd. The operator needs a site file. */
export async function monitorLab({ operator }: Lab, scrapeSeconds: number): Promise<Prometheus> {
  await operator.must("backup", "take");
  void finished(operator.host.start(["ovnha", "metrics", "--listen", `127.0.0.1:${EXPORTER_PORT}`], EXPORTER_S));
  const forwarder = await forwardToExporter(operator.host);
  const prometheus = await startPrometheus(`127.0.0.1:${(forwarder.address() as AddressInfo).port}`, scrapeSeconds);
  const end = async (): Promise<void> => {
    forwarder.close();
    await prometheus[Symbol.asyncDispose]();
  };
  try {
    await waitFor(async () => (await prometheus.query("ovn_northd_up == 1")).length > 0, { what: "a scrape" });
  } catch (error) {
    await end();
    throw error;
  }
  return { query: prometheus.query, [Symbol.asyncDispose]: end };
}

/** Waits until the alert of a fault fires, and returns its command. */
export function commandOf({ query }: Prometheus, { fault: what, labels }: Alarm): Promise<string> {
  const find = async (): Promise<string | undefined> =>
    (await query(`ALERTS{alertstate="firing", ${labels}}`))[0]?.metric["command"];
  return waitFor(find, { what: `the alert for ${what}`, deadlineMs: 120_000 });
}
