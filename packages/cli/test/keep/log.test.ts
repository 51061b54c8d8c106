/** The names in the keeper's log, on which programs can rely. */
import type { KeeperEvent } from "@ovnha/operations";
import { parseSite } from "@ovnha/cluster/internal";
import { expect, test } from "vitest";
import { KeeperLog } from "../../src/keep/log.ts";
import type { Terminal } from "../../src/terminal/terminal.ts";

const site = parseSite("members: [{ name: m1, address: 10.0.0.1 }]", "site");
const setAside = [{ clusterId: "c", rows: 2, member: "m1", path: "/old.db", atMs: 1 }];
const DONE: KeeperEvent = { event: "done", text: "text", action: "rejoin", setAside };

function printed(json: boolean, event: KeeperEvent): string {
  let text = "";
  const out = (part: string): void => {
    text += part;
  };
  new KeeperLog({ json }, { out, environment: {}, isTerminal: false, columns: 80 } as unknown as Terminal).event(
    event,
    site,
  );
  return text;
}

test("a result names its action, and the writes that it has set aside", () => {
  expect(JSON.parse(printed(true, DONE))).toMatchObject({ event: "done", action: "rejoin", setAside });
  expect(printed(false, DONE)).toContain(" done: (rejoin) ");
});
