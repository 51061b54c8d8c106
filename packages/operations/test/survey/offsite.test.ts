/** When a recovery depends on the bucket, and when an unreadable bucket must not stop it. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { SiteCatalogue } from "@ovnha/backup/internal";
import { temporaryFolder } from "@ovnha/testkit";
import { expect, onTestFinished, test } from "vitest";
import type { PlanRecord } from "../../src/plan/record.ts";
import { OffsiteBackups, type OffsiteRequest } from "../../src/survey/edge/offsite-backups.ts";
import { type OffsiteNeed, offsiteNeed } from "../../src/survey/offsite-need.ts";
import { situationsOf } from "../../src/survey/situation.ts";
import type { Survey, UnreadFile } from "../../src/survey/survey.ts";
import { aside, DAY_MS, plan, remembers, site, spares, surveyOf } from "../recovery/surveys.ts";
import { CLUSTER, OTHER } from "../rehearse/states.ts";

const ADDRESS = "s3://ovn/site";

function wiped(members: readonly number[], backups: Survey["backups"] = []): Survey {
  return surveyOf((state) => state.with("wiped", ...members), { backups, history: remembers(CLUSTER) });
}

function requestsOf(survey: Survey, need: OffsiteNeed): OffsiteRequest[] {
  const catalogueWith = async () => new SiteCatalogue([], {}, 0);
  return situationsOf(site, survey.observation, survey).map((situation) => ({
    situation,
    need,
    local: [],
    catalogueWith,
  }));
}

/** Returns what stays unread without keys. No request is made. */
async function unreadBy(user: "operator" | "keeper", survey: Survey, need: OffsiteNeed): Promise<UnreadFile[]> {
  const bucket = new OffsiteBackups(ADDRESS, user, { stateFolder: temporaryFolder(), env: {} });
  await bucket.fetch(requestsOf(survey, need));
  return bucket.unread;
}

test.each<[string, Survey, OffsiteNeed]>([
  ["a majority", wiped([3]), "identity"],
  ["one member's file", wiped([2, 3]), "newer data"],
  ["a current continuous backup", wiped([1, 2, 3], spares({ isContinuous: true })), "newer data"],
  ["an old continuous backup", wiped([1, 2, 3], spares({ isContinuous: true, takenMs: -DAY_MS })), "source"],
  ["a periodic backup", wiped([1, 2, 3], spares({})), "source"],
])("an unreadable bucket, with %s left", async (name, survey, need) => {
  for (const situation of situationsOf(site, survey.observation, survey))
    expect(offsiteNeed(site, situation, [], 0)).toBe(need);
  expect(await unreadBy("keeper", survey, need)).toHaveLength(name.endsWith("backup") ? 2 : 0);

  const withUnread = { ...survey, unread: await unreadBy("operator", survey, need) };
  expect(plan(withUnread).blockers[0]?.code).toBe(need === "source" ? "NO_FILE" : undefined);
  const { blockers, losses } = plan(withUnread, { accept: ["NEWER_FILE"] });
  expect(blockers).toEqual([]);
  expect(losses.join().includes(ADDRESS)).toBe(need !== "identity");
});

test("a keeper stops waiting for an unreadable bucket once the local backup is current", async () => {
  const bucket = new OffsiteBackups(ADDRESS, "keeper", { stateFolder: temporaryFolder(), env: {} });
  for (const need of ["source", "newer data", "source"] as const) {
    await bucket.fetch(requestsOf(wiped([1, 2, 3]), need));
    expect(bucket.unread.filter(({ isDispensable }) => !isDispensable)).toHaveLength(need === "source" ? 2 : 0);
  }
});

test.each<[number, OffsiteNeed]>([
  [40, "newer data"],
  [39, "source"],
])("an interrupted rebuild from index 40, with a set-aside file at index %i, needs: %s", (index, need) => {
  const source = { name: "m1", clusterId: CLUSTER, index: 40 };
  const record: PlanRecord = {
    version: 1,
    plan: "0000aaaa",
    kind: "recovery",
    atMs: 0,
    stage: "moved",
    successions: [{ database: "nb", from: [CLUSTER], to: OTHER, source }],
    ran: [],
    isPaused: false,
    isFrozen: false,
    supersedes: [],
  };
  const empty = wiped([1, 2, 3]);
  const survey = { ...empty, hosts: { ...empty.hosts, records: [record] }, setAside: aside("old", { index }) };
  const [north] = situationsOf(site, survey.observation, survey);
  expect(north && offsiteNeed(site, north, [], 0)).toBe(need);
});

test("a keeper's short probe is not a listing, which may be slow", async () => {
  const listings: boolean[] = [];
  const server = createServer(({ url = "" }, response) => {
    const isListing = url.includes("list-type");
    listings.push(isListing);
    response.writeHead(isListing ? 200 : 403).end("<ListBucketResult></ListBucketResult>");
  });
  onTestFinished(() => server.close().closeAllConnections());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const env = { AWS_ENDPOINT_URL: endpoint, AWS_ACCESS_KEY_ID: "key", AWS_SECRET_ACCESS_KEY: "secret" };
  const bucket = new OffsiteBackups(ADDRESS, "keeper", { stateFolder: temporaryFolder(), env });
  await bucket.fetch(requestsOf(wiped([1, 2, 3]), "source"));
  expect(listings.slice(0, 2)).toEqual([false, true]);
});

test("a slow bucket is still searched while there is a leader, and an empty prefix is not passed over", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, "listening");
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const env = { AWS_ENDPOINT_URL: endpoint, AWS_ACCESS_KEY_ID: "key", AWS_SECRET_ACCESS_KEY: "secret" };
  const notes: string[] = [];
  const onNote = (text: string): void => void notes.push(text);
  const bucket = new OffsiteBackups(ADDRESS, "operator", { stateFolder: temporaryFolder(), env, onNote });

  // The first request, which is the probe, gets no reply.
  await once(server, "request");
  const emptyListing = "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>";
  server.on("request", (_request, response) => response.end(emptyListing));
  await bucket.fetch(requestsOf(wiped([3]), "identity"));
  expect(notes).toEqual([expect.stringContaining(`warning: ${ADDRESS} has no backups`)]);

  const onlyOlderData = wiped([1, 2, 3], spares({}));
  await bucket.fetch(requestsOf(onlyOlderData, "source"));
  expect(plan({ ...onlyOlderData, unread: bucket.unread }).blockers[0]?.code).toBe("NO_FILE");
});
