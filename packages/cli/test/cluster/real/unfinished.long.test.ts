/** A --northbound-first restore dies while it has stopped an ovn-northd that cannot be asked, as on kolla. A colleague has only the site file. */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { realOvs, waitFor } from "@ovnha/testkit";
import { ovnha, startLoopback } from "@ovnha/testkit/loopback";
import { expect, test } from "vitest";

test.skipIf(realOvs() === "skip")(
  "status names a running plan, then the interrupted one, and its command starts ovn-northd again",
  async () => {
    await using lab = await startLoopback();
    const [stopped, refusal, gate] = [
      join(lab.folder, "stopped"),
      join(lab.folder, "refusal"),
      join(lab.folder, "gate"),
    ];
    // The stop stays in its step until the test ends it.
    const stop = `[ ! -e ${refusal} ] || exit 1; touch ${stopped}; while [ -e ${gate} ]; do sleep 0.1; done`;
    const northd = { stop: [["sh", "-c", stop]], start: [["rm", "-f", stopped]] };
    const file = JSON.parse(readFileSync(lab.path, "utf8"));
    writeFileSync(lab.path, JSON.stringify({ ...file, northd, layout: { ...file.layout, northd: false } }));
    const colleague = Object.assign(Object.create(lab), { environment: { XDG_STATE_HOME: join(lab.folder, "other") } });
    const shown = async (...args: string[]): Promise<string> => {
      const { code, output } = await ovnha(colleague, args);
      return `${output.replace(/\s+/g, " ")} exit ${code}`;
    };
    expect(await ovnha(lab, ["backup", "take", "--into", "backups"])).toMatchObject({ code: 0 });
    const restore = (work: string): string[] => [
      "restore",
      "backups",
      "--work",
      work,
      "--northbound-first",
      "--yes",
      "--accept",
      "still-alive",
    ];

    writeFileSync(refusal, "");
    const pids = lab.servers("nb").map((server) => server.pid());
    expect((await ovnha(lab, restore("refused"))).output).toContain("failed with exit code 1");
    expect(lab.servers("nb").map((server) => server.pid())).toEqual(pids);
    expect(await shown("status")).toMatch(/exit 0$/);
    rmSync(refusal);

    writeFileSync(gate, "");
    const kill = new AbortController();
    const running = ovnha(lab, restore("killed"), kill.signal);
    await waitFor(() => existsSync(stopped), { what: "the stop of ovn-northd", deadlineMs: 200_000 });
    const during = await shown("status");
    expect(during).toMatch(/in progress \(restore, started by .* exit 0$/);
    expect(during).not.toContain("plan-unfinished");
    kill.abort();
    await running;
    rmSync(gate);

    for (const command of [["status"], ["doctor", "--samples", "1"]])
      expect(await shown(...command)).toMatch(
        /critical plan-unfinished: .*"restore [0-9a-f]{8}" from \S+, started by "\S+@.* stopped ovn-northd.* ovnha recover --site .* exit 2$/,
      );
    expect(await shown("recover", "--resynchronized", "--yes")).toMatch(/exit 0$/);
    expect(existsSync(stopped)).toBe(false);
    expect(await shown("status")).toMatch(/exit 0$/);
  },
  600_000,
);
