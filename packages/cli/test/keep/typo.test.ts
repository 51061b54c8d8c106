/** A keeper whose site file becomes invalid makes no repairs, so it must call a person. */
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { readSite } from "@ovnha/cluster";
import { waitFor } from "@ovnha/testkit";
import { startLoopback } from "@ovnha/testkit/loopback";
import { expect, test } from "vitest";
import { memoryOf } from "../../src/site/memory.ts";
import { startKeeper } from "./support.ts";

type Alert = { labels: { alertname: string }; annotations: { summary: string }; endsAt: string };

test("a misspelt right fires an alert until it is corrected", { timeout: 120_000 }, async () => {
  const alerts: Alert[] = [];
  await using receiver = createServer(async (request, response) => {
    alerts.push(...JSON.parse(await text(request)));
    response.writeHead(200, { connection: "close" }).end();
  }).listen(0, "127.0.0.1");
  await once(receiver, "listening");
  const alertmanager = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`;
  await using lab = await startLoopback({ databases: ["nb"] });
  const site = JSON.parse(readFileSync(lab.path, "utf8"));
  const allow = (right: string) =>
    writeFileSync(lab.path, JSON.stringify({ ...site, keeper: { may: [right], alertmanager } }));
  allow("rebuild");
  await using keeper = startKeeper(lab.path, { ...lab.environment });
  await keeper.until("idle");
  const memory = memoryOf(await readSite(lab.path), lab);

  allow("rebiuld");
  const fired = await waitFor(() => alerts.find(({ annotations }) => annotations.summary.includes("rebiuld")), {
    what: "an alert",
  });
  expect(fired.labels.alertname).toBe("OvnKeeperNeedsPerson");
  expect(fired.annotations.summary).toMatch(/makes no repairs.*did you mean rebuild/);
  await waitFor(async () => (await memory.lastDecision())?.state === "needs-person", { what: "the saved alert" });

  allow("rebuild");
  await keeper.until("idle", 2);
  await waitFor(() => alerts.some(({ endsAt }) => endsAt < fired.endsAt), { what: "the end of the alert" });
});
