/** A public report in which ovn-northd works, and leaves out ports for which it has no key. */
import { realOvs } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import { ctl, doctor, logs, startNorthd, startOvn } from "./support.ts";

describe.skipIf(realOvs() === "skip")("reports about limits", { timeout: 240_000 }, () => {
  // https://github.com/kubeovn/kube-ovn/issues/4078
  test("a switch has more ports than tunnel keys, so new ports never reach Southbound", async () => {
    const lab = await startOvn();
    // One chassis with VXLAN lowers the limit from 32,767 to 2,047, which is quicker to reach.
    await ctl(lab, "sb", "chassis-add", "hv1", "vxlan", "192.0.2.1");
    const names = Array.from({ length: 2_050 }, (_none, index) => `p${index}`);
    await (await lab.leader("nb")).transact(
      [
        ...names.map((name) => ({ op: "insert", table: "Logical_Switch_Port", "uuid-name": name, row: { name } })),
        {
          op: "insert",
          table: "Logical_Switch",
          row: { name: "pods", ports: ["set", names.map((name) => ["named-uuid", name])] },
        },
      ],
      30_000,
    );
    const { log } = startNorthd(lab, "m1");
    await ctl(lab, "nb", "--wait=sb", "sync");
    await logs(log, /all port tunnel ids exhausted/);
    const bound = async (): Promise<number> =>
      (await ctl(lab, "sb", "--bare", "--columns=logical_port", "list", "Port_Binding")).match(/^p\d+$/gm)?.length ?? 0;
    expect(await bound()).toBe(2_047);

    const { code, said } = await doctor(lab);
    expect(code).not.toBe(0);
    expect(said).toMatch(/pool-nearly-full.*switch pods: 2050 needed, capacity 2047.*replace VXLAN/);

    await ctl(lab, "sb", "chassis-del", "hv1");
    await ctl(lab, "nb", "--wait=sb", "sync");
    expect(await bound()).toBe(2_050);
    expect((await doctor(lab)).said).not.toMatch(/pool-nearly-full/);
  });
});
