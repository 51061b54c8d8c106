/** The page opens from a file in Chromium. The long tests beside this one use it. */
import { hasBrowser } from "@ovnha/testkit/browser";
import { expect, test } from "vitest";
import { simulate } from "../../src/index.ts";
import { whatIf } from "../../src/plan/what-if.ts";
import { Tab } from "./tab.ts";

test.skipIf(!hasBrowser())("a link gives the run of Node.js, and the page asks the network for nothing", async () => {
  await using tab = await Tab.start();
  await tab.browser.call("Network.enable");
  const offline = { offline: true, latency: 0, downloadThroughput: -1, uploadThroughput: -1 };
  await tab.browser.call("Network.emulateNetworkConditions", offline);
  await tab.open("ovs=3.1.0&how=exit&down=2s&wait=20s&wipe=yes&seed=7&at=60");
  const plan = whatIf({ profile: "3.1.0", how: "exit", downMs: 2000, wait: 20_000, wipe: true });
  expect(await tab.text("#hash")).toBe(simulate(plan, { seed: 7 }).traceHash);
  expect(await tab.text("#verdict h2")).toContain("The cluster is lost");
  expect(await tab.text("#clock")).toBe("60.000 s");
  expect(await tab.troubles()).toEqual([]);

  // The watch does see a request. It is for a file of this test, and the page's policy refuses it.
  await tab.read('new Image().src = "missing.png"');
  await tab.until("troubles.length > 0");
});
