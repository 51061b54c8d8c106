/** Public reports of servers that do not start, do not listen, or drop their clients. The quorum stands in all of them. */
import { appendFileSync, copyFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { realOvs, runCommand, waitFor } from "@ovnha/testkit";
import type { LoopbackServer } from "@ovnha/testkit/loopback";
import { describe, expect, test } from "vitest";
import { control, ctl, daemon, doctor, linesOf, logs, startOvn } from "./support.ts";

describe.skipIf(realOvs() === "skip")("reports about servers", { timeout: 240_000 }, () => {
  // https://github.com/kubeovn/kube-ovn/issues/4382
  test("busy clients are dropped after 5 s, although the Connection row allows 180 s", async () => {
    const lab = await startOvn(["sb"]);
    const [first, second] = [lab.server("m1", "sb"), lab.server("m2", "sb")];
    await ctl(lab, "sb", "--inactivity-probe=180000", "set-connection", "ptcp:7642");
    const dropped = /no response to inactivity probe/;
    const busyClient = async ({ remote, host }: LoopbackServer): Promise<void> => {
      const folder = mkdtempSync(join(host.home, "client-"));
      const client = daemon(folder, ["ovsdb-client", "monitor", remote, "OVN_Southbound", "SB_Global", "nb_cfg"]);
      await logs(join(folder, "console"), /initial/);
      client.kill("SIGSTOP");
    };
    for (let count = 0; count < 3; count++) await busyClient(first);
    await logs(first.log, dropped, 3);

    const { said } = await doctor(lab);
    expect(said).toMatch(/default-probe.*--remote.*Local_Config/);

    const manual = readFileSync(join(import.meta.dirname, "../../../../docs/operate/troubleshooting.md"), "utf8");
    const [, commands = "", serverArguments = ""] =
      /```sh\n(file=\S+local_config.*?)```.*?```text\n(.*?)\n```/s.exec(manual) ?? [];
    const forMember = (text: string): string =>
      text.replace("/var/lib/ovn", first.host.home).replace("6642:10.0.0.1", `7642:${first.host.ip}`);
    await runCommand("sh", ["-ec", forMember(commands)]);
    appendFileSync(join(first.host.home, "sb.conf"), `options='${forMember(serverArguments)}'\n`);
    await first.service("restart");
    await first.join();
    await busyClient(first);
    // The client of the unchanged member stops later, so its drop shows that the other one would have been dropped by now.
    await busyClient(second);
    await logs(second.log, dropped);
    expect(linesOf(first.log, dropped)).toBe(3);
  });

  // https://github.com/kubeovn/kube-ovn/pull/679
  test("a listener in the replicated Connection row cannot be opened", async () => {
    const lab = await startOvn(["sb"]);
    const second = lab.server("m2", "sb");
    for (const server of lab.servers("sb"))
      await control(server, "ovsdb-server/add-remote", "db:OVN_Southbound,SB_Global,connections");
    const target = `ptcp:7642:${lab.server("m1", "sb").host.ip}`;
    await ctl(lab, "sb", "set-connection", target);
    await logs(second.log, /listen failed/);

    const { said } = await doctor(lab);
    expect(said).toMatch(/listen-failed.*Connection/);
    expect(said).toContain(target);

    await control(second, "vlog/disable-rate-limit");
    await ctl(lab, "sb", "del-connection");
    await lab.writeToAll("sb");
    const failures = linesOf(second.log, /listen failed/);
    await lab.writeToAll("sb");
    expect(linesOf(second.log, /listen failed/)).toBe(failures);
  });

  // https://github.com/ovn-kubernetes/ovn-kubernetes/pull/848
  test("the server of a new pod does not start, because that of the old pod still holds the file", async () => {
    const lab = await startOvn(["sb"]);
    const server = lab.server("m3", "sb");
    const pid = server.pid() ?? Number.NaN;
    for (const ending of ["ctl", "sock", "pid"]) rmSync(`${server.run}.${ending}`);
    await expect(server.service("start")).rejects.toThrow(/did not start/);

    const { code, said } = await doctor(lab);
    expect(code).not.toBe(0);
    expect(said).toMatch(/file-locked.*Never delete the lock file/);
    expect(said).toContain(`kill ${pid}`);
    expect(said).not.toContain("write-errors");

    process.kill(pid);
    await waitFor(() => server.join().then(() => true), { what: "m3 to start" });
    await lab.writeToAll("sb");
    expect((await doctor(lab)).said).not.toMatch(/file-locked|control-silent|peer-down/);
  });

  // https://github.com/openshift/machine-config-operator/pull/2866
  // ovn-ctl gives its folders to root.
  test.skipIf(process.getuid?.() !== 0)(
    "ovn-ctl starts nothing, because the pid file of a crashed server names another process",
    async () => {
      const lab = await startOvn();
      const server = lab.server("m3", "sb");
      const { home, ip } = server.host;
      await server.kill();
      copyFileSync(`${lab.server("m3", "nb").run}.pid`, `${server.run}.pid`);
      const folders = {
        OVS_RUNDIR: "run",
        OVN_RUNDIR: "run",
        OVN_LOGDIR: "log",
        OVN_DBDIR: "state",
        OVN_SYSCONFDIR: "etc",
      };
      const start = (): Promise<string> =>
        runCommand(
          "env",
          [
            ...Object.entries(folders).map(([name, folder]) => `${name}=${join(home, folder)}`),
            ...["/usr/share/ovn/scripts/ovn-ctl", "start_sb_ovsdb", `--db-sb-file=${server.file}`],
            ...[`--db-sb-cluster-local-addr=${ip}`, "--db-sb-cluster-local-port=7644"],
            ...[`--db-sb-cluster-remote-addr=${lab.server("m1", "sb").host.ip}`, "--db-sb-cluster-remote-port=7644"],
            ...["--db-sb-create-insecure-remote=yes", `--db-sb-addr=${ip}`, "--db-sb-port=7642"],
          ],
          60_000,
        );
      await start();
      expect(server.pid()).toBeUndefined();

      const { said } = await doctor(lab);
      expect(said).toMatch(/What to do: .*follow the advice under stale-pid-file/);
      expect(said).toContain(`rm ${server.run}.pid`);

      rmSync(`${server.run}.pid`);
      await start();
      await lab.writeToAll("sb");
      expect((await doctor(lab, "--db", "sb")).said).not.toMatch(/stale-pid-file|peer-down/);
    },
  );
});
