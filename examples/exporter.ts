/** How do I serve the metrics of a cluster from my own program? (`ovnha metrics` is a program that does it.) */
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { type History, observe, track } from "@ovnha/ovsdb/cluster";
import { fillRegistry } from "@ovnha/ovsdb/cluster/metrics";
import { inLab } from "@ovnha/ovsdb/examples";

void inLab({ about: "Serves metrics to Prometheus.", onSite: "only observes, until Ctrl-C" }, async (lab) => {
  let history: History | undefined;
  const server = createServer(async (_request, response) => {
    try {
      const observation = await observe(lab.site, { timeoutMs: 2000 });
      const tracked = track(history, observation, { expected: { members: lab.site.members.length } });
      history = tracked.history;
      const registry = fillRegistry({ observation, verdict: tracked.verdict });
      // This is a prom-client registry. If you install prom-client, you can also register your own metrics in it.
      const own = "# TYPE my_tool_up gauge\nmy_tool_up 1\n";
      response.setHeader("content-type", registry.contentType).end(`${await registry.metrics()}${own}`);
    } catch (error) {
      response.writeHead(500).end(String(error));
    }
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/metrics`;
  console.log(`metrics: ${url}`);
  console.log("alert rules: packages/cluster/alerts/ovn-cluster.rules.yaml, in a clone or node_modules/@ovnha/ovsdb");
  if (!lab.isOwn) return;
  const scrape = async (): Promise<string> => {
    const lines = (await (await fetch(url)).text()).split("\n");
    return lines.filter((line) => /^(ovn_cluster_(quorum|fault_tolerance|leaders)|my_tool_up)/.test(line)).join("\n");
  };
  console.log(await scrape());
  const follower = (await lab.leader()) === "member1" ? "member2" : "member1";
  await lab.act("kill", follower);
  console.log(`\nAfter killing the OVN_Northbound server on ${follower}:\n${await scrape()}`);
  server.close();
  server.closeAllConnections();
});
