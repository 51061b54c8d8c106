/** The states of a real ovn-northd, with ovs-appctl and on a machine without it. */
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { observe, unixctl } from "../../src/index.ts";
import { parseSite } from "../../src/site/parse.ts";
import type { NorthdSample } from "../../src/metrics.ts";
import { localRunner, type Runner } from "@ovnha/runner";
import { ovsdbTransact, realOvs, SCHEMAS, startProcess, startStandalone, waitFor } from "@ovnha/testkit";
import { expect, onTestFinished, test } from "vitest";
import { northdSample } from "../../src/metrics/northd-sample.ts";
import { reachOf } from "../../src/observe/surroundings/edge/questions.ts";
import { askReading } from "../../src/observe/surroundings/edge/translation.ts";
import { cpuLine, logOf } from "../two-databases.ts";

test.skipIf(realOvs() === "skip").each(["socket", "ovs-appctl"])(
  "ovn-northd on an idle database, by %s",
  async (way) => {
    await using server = await startStandalone({ schemas: [SCHEMAS.northbound, SCHEMAS.southbound], listen: "unix" });
    const nb = { remote: server.unix, control: join(server.dir, "none.ctl"), log: join(server.dir, "nb.log") };
    const members = [{ name: "a", nb, sb: false }];
    const site = parseSite(JSON.stringify({ profile: "debian", members }), "site.yaml");
    const near = reachOf(site, new AbortController().signal);
    const withoutTool: Runner = {
      name: "local",
      run: (program, args, options) =>
        localRunner().run(
          program,
          args.map((word) => word.replace("$(ovs-appctl", "$(no-ovs-appctl")),
          options,
        ),
    };
    const bare = [...near.targets].map(
      ([name, all]) => [name, all.map((each) => ({ ...each, runner: withoutTool }))] as const,
    );
    const reach = way === "socket" ? { ...near, targets: new Map(bare) } : near;
    const observation = await observe(site);
    const read = async (from = reach): Promise<NorthdSample> =>
      northdSample(await askReading(from, observation)(observation), []);
    const becomes = (state: string): ReturnType<typeof read> =>
      waitFor(() => read().then((sample) => (sample.states["a"] === state ? sample : undefined)), { what: state });
    const raise = (): Promise<unknown> =>
      ovsdbTransact(server.unix, "OVN_Northbound", [
        { op: "mutate", table: "NB_Global", where: [], mutations: [["nb_cfg", "+=", 1]] },
      ]);

    await ovsdbTransact(server.unix, "OVN_Northbound", [{ op: "insert", table: "NB_Global", row: {} }]);
    expect(await read()).toMatchObject({ states: { a: "stopped" }, isUp: undefined });

    const args = [
      `OVN_RUNDIR=${server.dir}`,
      "ovn-northd",
      "--pidfile",
      `--ovnnb-db=${server.unix}`,
      `--ovnsb-db=${server.unix}`,
    ];
    const northd = startProcess("env", args, join(server.dir, "northd.log"));
    onTestFinished(() => void northd.kill("SIGKILL"));
    await raise();
    await waitFor(async () => (await read()).progress?.sbCfg === 1, { what: "a translation" });
    expect(await becomes("active")).toMatchObject({
      isUp: true,
      progress: { nbCfg: 1, translationMs: expect.any(Number) },
    });

    const load = [cpuLine(99), "timeval|WARN|Unreasonably long 1160ms poll interval (431ms user, 18ms system)"];
    writeFileSync(join(server.dir, "ovn-northd.log"), logOf(0, ...load, "memory|INFO|last")?.text ?? "");
    const [instance] = (await askReading(reach, observation)(observation)).members;
    expect(instance?.residentBytes).toBeGreaterThan(1e6);
    for (const message of load) expect(instance?.northdLog?.text).toContain(message);

    await unixctl(join(server.dir, `ovn-northd.${northd.pid}.ctl`)).call("pause");
    expect((await becomes("paused")).isUp).toBe(false);
    await raise();
    expect((await read()).progress).toEqual({ nbCfg: 2, sbCfg: 1, translationMs: undefined });

    northd.kill("SIGSTOP");
    expect((await becomes("silent")).isUp).toBe(true);

    northd.kill("SIGKILL");
    await once(northd, "exit");
    expect(await read()).toMatchObject({ states: { a: "stopped" }, isUp: false });

    const elsewhere = { ...reach, site: { ...site, profile: { ...site.profile, northd: false } } };
    expect(await read(elsewhere)).toEqual({ states: {}, progress: { nbCfg: 2, sbCfg: 1 } });
  },
);
