/** A mock S3 server on the loopback interface. */
import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { onTestFinished } from "vitest";

export const ADDRESS = "s3://ovn/site";
export const KEYS: Readonly<Record<string, string>> = {
  AWS_ACCESS_KEY_ID: "hidden-id",
  AWS_SECRET_ACCESS_KEY: "hidden-key\n",
  AWS_SESSION_TOKEN: "hidden-token",
};
export const EMPTY = "<ListBucketResult></ListBucketResult>";

/** Starts a mock server, and returns its variables. */
export async function serve(
  listener: RequestListener,
  tls?: { key: Buffer; cert: Buffer },
): Promise<Record<string, string>> {
  const server = tls === undefined ? createServer(listener) : createTlsServer(tls, listener);
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  const { port } = server.address() as AddressInfo;
  return { ...KEYS, AWS_ENDPOINT_URL: `${tls === undefined ? "http" : "https"}://127.0.0.1:${port}` };
}
