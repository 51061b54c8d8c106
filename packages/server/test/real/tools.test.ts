/** The clients of Open vSwitch and OVN work with our server. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { JsonObject } from "@ovnha/client/core";
import { filesTls } from "@ovnha/client/transport";
import { ovsVersion, SCHEMAS } from "@ovnha/testkit/environment";
import { makePki } from "@ovnha/testkit/pki";
import { runCommand, temporaryFolder } from "@ovnha/testkit/processes";
import { describe, expect, test } from "vitest";
import { type StartServerOptions, startServer } from "../../src/index.ts";

const serve = (path: string, options?: StartServerOptions) =>
  startServer({ schema: JSON.parse(readFileSync(path, "utf8")) as JsonObject, ...options });
const toolOf =
  (command: string, remote: string, ...options: string[]) =>
  async (words: string): Promise<string> =>
    (await runCommand(command, [`--db=${remote}`, ...options, ...words.split(" ")], 60_000)).trim();

describe.skipIf(ovsVersion() === undefined)("with real tools", () => {
  test("ovn-nbctl makes switches, ports and routers through TLS, and shows them", async () => {
    const { server: own, client } = await makePki(temporaryFolder());
    await using server = await serve(SCHEMAS.northbound, { listen: "pssl:0", tls: filesTls(own) });
    const nbctl = toolOf("ovn-nbctl", server.remote, "-p", client.key, "-c", client.cert, "-C", client.ca);
    await nbctl("ls-add sw0 -- lsp-add sw0 p0 -- lsp-set-addresses p0 dynamic");
    await nbctl("lr-add r0 -- lrp-add r0 r0p 00:00:00:00:00:01 10.0.0.1/24");
    await nbctl("acl-add sw0 to-lport 1000 ip4 allow-related");
    expect(await nbctl("show")).toMatch(/\(sw0\)\n {4}port p0\n {8}addresses: \["dynamic"\]\nrouter .*\(r0\)/);
    await nbctl("ls-del sw0");
    expect(await nbctl("--bare --columns=name list Logical_Switch_Port")).toBe("");
    expect(await nbctl("--bare --columns=action list ACL")).toBe("");
  });

  test("ovn-sbctl adds a chassis, binds a port, and loses the binding with the chassis", async () => {
    await using server = await serve(SCHEMAS.southbound);
    const sbctl = toolOf("ovn-sbctl", server.remote);
    await sbctl("chassis-add node1 geneve 10.0.0.1");
    await sbctl(
      "--id=@d create Datapath_Binding tunnel_key=1 -- create Port_Binding logical_port=p0 datapath=@d tunnel_key=1",
    );
    await sbctl("lsp-bind p0 node1");
    expect(await sbctl("show")).toMatch(/^Chassis node1\n {4}Encap geneve\n {8}ip: "10.0.0.1"[\s\S]*Port_Binding p0$/);
    await expect(sbctl("create Datapath_Binding tunnel_key=1")).rejects.toThrow(/identical values \(1\)/);
    await sbctl("chassis-del node1");
    expect(await sbctl("get Port_Binding p0 chassis")).toBe("[]");
  });

  test("ovs-vsctl makes a bridge with ports on a Unix socket", async () => {
    await using server = await serve(SCHEMAS.vswitch, { listen: `punix:${temporaryFolder()}/db.sock` });
    const vsctl = toolOf("ovs-vsctl", server.remote, "--no-wait");
    await vsctl("init");
    await vsctl("add-br br0 -- add-port br0 eth0 tag=7 -- add-bond br0 bond0 eth1 eth2");
    expect([await vsctl("list-ifaces br0"), await vsctl("get Port eth0 tag")]).toEqual(["eth0\neth1\neth2", "7"]);
    await vsctl("del-br br0");
    expect(await vsctl("list Interface")).toBe("");
  });

  test.skipIf(spawnSync("/usr/bin/python3", ["-c", "import ovs"]).status !== 0)(
    "python-ovs locks, writes and follows",
    async () => {
      await using server = await serve(SCHEMAS.northbound, { rows: { Logical_Switch: [{ name: "sw0" }] } });
      const program = join(import.meta.dirname, "../support/idl.py");
      expect(await runCommand("/usr/bin/python3", [program, server.remote, SCHEMAS.northbound], 60_000)).toBe(
        "success\nsuccess\nsw1 {'seen': 'sw1'} ['p0']\n",
      );
    },
  );
});
