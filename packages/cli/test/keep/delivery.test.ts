/** The keeper's alerts behind a private CA or a proxy, and the report of failed deliveries. */
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { readSite } from "@ovnha/cluster";
import { temporaryFolder, waitFor } from "@ovnha/testkit";
import { startProxy } from "@ovnha/testkit/http-proxy";
import { startLoopback } from "@ovnha/testkit/loopback";
import { makePki, type Pki } from "@ovnha/testkit/pki";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { type Failure, postTo } from "../../src/keep/post.ts";
import { memoryOf } from "../../src/site/memory.ts";
import { startKeeper } from "./support.ts";

type MockReceiver = { readonly url: string; readonly bodies: string[] };

let pki: Pki;
beforeAll(async () => {
  pki = await makePki(temporaryFolder());
});

async function startReceiver(scheme: string, { key, cert }: Pki["server"] = pki.server): Promise<MockReceiver> {
  const bodies: string[] = [];
  const listener: RequestListener = async (request, reply) => {
    bodies.push(await text(request));
    reply.writeHead(request.headers["proxy-authorization"] === undefined ? 204 : 500).end();
  };
  const tls = { key: readFileSync(key), cert: readFileSync(cert) };
  const server = scheme === "http" ? createServer(listener) : createTlsServer(tls, listener);
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return { url: `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}/hidden`, bodies };
}

function post(url: string, environment: Record<string, string>): Promise<Failure | undefined> {
  return postTo(url, "webhook", environment)({});
}

test.each(["SSL_CERT_FILE", "OVNHA_ALERT_CA_BUNDLE"])("a CA in %s is trusted, but only for its hosts", async (name) => {
  const { url, bodies } = await startReceiver("https");
  expect((await post(url, { [name]: "/missing" }))?.text).toMatch(/UNABLE_TO_VERIFY.*trust store/);
  expect(await post(url, { [name]: pki.server.ca })).toBeUndefined();
  expect(bodies).toEqual(["{}"]);
  const elsewhere = await startReceiver("https", pki.wrongHost);
  expect((await post(elsewhere.url, { [name]: pki.server.ca }))?.text).toContain("ALTNAME");
});

test("an https proxy with an unknown CA is reported with the variable that applies to it", async () => {
  const [proxy, receiver] = [await startReceiver("https"), await startReceiver("https", pki.wrongHost)];
  const environment = { HTTPS_PROXY: new URL(proxy.url).origin, OVNHA_ALERT_CA_BUNDLE: pki.server.ca };
  expect((await post(receiver.url, environment))?.text).toMatch(/UNABLE_TO_VERIFY.*NODE_EXTRA_CA_CERTS/);
});

describe.each(["http", "https"])("an %s receiver", (scheme) => {
  const variable = `${scheme.toUpperCase()}_PROXY`;

  test.each(["", "OVNHA_ALERT_"])("is reached through %sHTTP(S)_PROXY, unless NO_PROXY names it", async (prefix) => {
    const [proxy, { url, bodies }] = [await startProxy("works"), await startReceiver(scheme)];
    const environment = { SSL_CERT_FILE: pki.server.ca, [prefix + variable]: proxy.env[variable] ?? "" };
    expect(await post(url, { ...environment, [`${prefix}NO_PROXY`]: "127.0.0.0/8" })).toBeUndefined();
    expect(proxy.seen).toEqual([]);
    expect(await post(url, environment)).toBeUndefined();
    expect(proxy.seen.at(-1)?.headers["proxy-authorization"]).toBe(`Basic ${btoa("user:hidden@word")}`);
    expect(bodies).toEqual(["{}", "{}"]);
  });

  test("is reached directly if the proxy refuses", async () => {
    const [proxy, { url, bodies }] = [await startProxy("refuses"), await startReceiver(scheme)];
    expect(await post(url, { SSL_CERT_FILE: pki.server.ca, ...proxy.env })).toBeUndefined();
    expect([proxy.seen.length, bodies]).toEqual([1, ["{}"]]);
  });

  test("that is unreachable blames the proxy, and no secret is printed", async () => {
    const { url } = await startReceiver(scheme === "http" ? "https" : "http");
    const wrongScheme = url.replace(/^\w+/, scheme);
    const refused = await post(wrongScheme, (await startProxy("refuses")).env);
    expect(refused).toEqual({ text: expect.stringMatching(/^(?!.*hidden).*the proxy .*407/), isFinal: false });
    const invalid = await post(wrongScheme, { [`OVNHA_ALERT_${variable}`]: "socks5://hidden@a.invalid" });
    expect(invalid?.text).toMatch(/^(?!.*hidden).*not a valid proxy URL/);
  });
});

test("a failed delivery stays in the saved state until one succeeds", { timeout: 180_000 }, async () => {
  const [hook, alerts] = [await startReceiver("https"), await startReceiver("https")];
  await using lab = await startLoopback({ databases: ["nb"] });
  const site = JSON.parse(readFileSync(lab.path, "utf8"));
  const allow = (right: string): void =>
    writeFileSync(
      lab.path,
      JSON.stringify({ ...site, keeper: { may: [right], webhook: hook.url, alertmanager: alerts.url } }),
    );
  allow("start");
  const memory = memoryOf(await readSite(lab.path), lab);
  const untilFailed = (count: number): Promise<unknown> =>
    waitFor(async () => (await memory.lastDecision())?.failedDeliveries?.length === count, {
      what: `${count} failed deliveries`,
    });
  {
    await using keeper = startKeeper(lab.path, { ...lab.environment });
    await keeper.until("idle");
    // An invalid site file raises an alert.
    allow("strat");
    await untilFailed(2);
    allow("start");
    expect(JSON.stringify([await memory.lastDecision(), keeper.events()])).not.toContain("hidden");
  }
  await untilFailed(2);

  await using _trusting = startKeeper(lab.path, { ...lab.environment, OVNHA_ALERT_CA_BUNDLE: pki.server.ca });
  await untilFailed(0);
  expect([hook.bodies[0], alerts.bodies[0]]).toEqual([expect.stringContaining("earlier deliveries"), "[]"]);
});
