/** The lab's hosts behave as real ones, and nothing of a lab reaches the machine. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { runCommand, waitFor } from "../../src/index.ts";
import { canLab, reinstall, startLab } from "../../src/lab.ts";
import { textOf } from "../../src/processes.ts";

function processesIn(namespaces: readonly string[]): string[] {
  return readdirSync("/proc").filter((pid) => {
    try {
      return namespaces.includes(readlinkSync(`/proc/${pid}/ns/mnt`));
    } catch {
      return false;
    }
  });
}

describe.skipIf(!canLab()).concurrent("the lab", { timeout: 180_000 }, () => {
  test("has ssh and sudo but no way out, and its first member creates new clusters on a new disk", async () => {
    await using lab = await startLab();
    const { host } = lab.operator;
    await host.powerOn();
    expect(await host.run("ssh", "ops@10.77.0.2", "hostname; id -un; sudo -n id -un")).toBe("m2\nops\nroot\n");
    await expect(host.run("ssh", "ops@10.77.0.2", "systemctl stop ovn-central")).rejects.toThrow("Access denied");
    const m2 = lab.member("m2");
    expect(await m2.run("systemctl", "is-system-running")).toBe("running\n");
    expect(await m2.run("cat", "/proc/1/comm")).toBe("systemd\n");
    expect(await m2.run("findmnt", "-no", "OPTIONS", "/proc/sys")).toMatch(/^ro,/);
    await m2.run("systemctl", "kill", "--signal=KILL", "ovn-northd");
    await waitFor(async () => (await m2.run("systemctl", "show", "-P", "NRestarts", "ovn-northd")) === "1\n", {
      what: "systemd to start ovn-northd again",
    });
    expect(await host.run("ip", "route")).toMatch(/^10\.77\.0\.0\/24 [^\n]*\n$/);
    // A switch can drop a packet when such an address becomes valid.
    for (const hypervisor of lab.hypervisors)
      expect(await hypervisor.run("ip", "-6", "address", "show", "scope", "link")).toBe("");
    expect(JSON.stringify(networkInterfaces())).not.toContain(`"${host.address}"`);

    await reinstall(lab, "m1");
    await lab.moreWrites(1, "other");
    await lab.moreWrites(1, "site");
    expect(await Promise.all(lab.servers("nb").map((server) => lab.hasContent(server)))).toEqual([false, true, true]);
  });

  test("ends with its process, also after SIGKILL", async () => {
    const script = fileURLToPath(new URL("stay-up.ts", import.meta.url));
    const child = spawn(process.execPath, ["--conditions=ovnha-source", script], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    try {
      const [line] = await Promise.race([once(child.stdout, "data"), once(child, "exit")]);
      const [shell = "", enter = ""] = String(line).trim().split(" ");
      const namespaceOf = async (host: string): Promise<string> =>
        (await runCommand(shell, [enter, host, "readlink", "/proc/self/ns/mnt"])).trim();
      const pids = processesIn(await Promise.all(["m1", "m2", "m3", "chassis"].map(namespaceOf)));
      expect(pids.length).toBeGreaterThan(12);
      expect(readFileSync("/proc/mounts", "utf8")).not.toContain("/run/lab");
      const top = / (\S+) cgroup2 /.exec(readFileSync("/proc/mounts", "utf8"))?.[1];
      // A command that has entered a host from outside, such as ping, stays in the control group of its caller.
      const groups = pids.map((pid) => textOf(`/proc/${pid}/cgroup`)).join("");
      const group = `${top}${/^0::(.*ovnha-lab-\w+)/m.exec(groups)?.[1]}`;
      expect(existsSync(group)).toBe(true);
      child.kill("SIGKILL");
      await waitFor(() => readdirSync("/proc").every((pid) => !pids.includes(pid)), {
        what: "all processes of the lab to end",
      });
      await waitFor(() => !existsSync(group), { what: "the lab's control group to be removed" });
    } finally {
      child.kill("SIGKILL");
    }
  });
});
