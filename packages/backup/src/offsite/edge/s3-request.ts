/** Sends one signed S3 request. It uses node:http, because fetch cannot take a private CA and needs more memory. */
import { createHash } from "node:crypto";
import { readFile } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { setTimeout as delay } from "node:timers/promises";
import { prepareRequest, requestErrorCode, type Route, type Routes } from "@ovnha/client/util/http/edge/routes";
import { proxyRefusal } from "@ovnha/client/util/http/proxy";
import { BackupError } from "../../error.ts";
import { ioError } from "../../store/edge/io-error.ts";
import type { ObjectBody } from "../bucket.ts";
import { type Action, connectionError, type Refusal, refusalError, isTemporary, systemCodeOf } from "../s3-errors.ts";
import type { S3Settings } from "../s3-settings.ts";
import { textOf } from "../s3-xml.ts";
import { firstBytes, writePieces } from "./pieces.ts";

export type Connection = S3Settings & {
  readonly routes: Routes;
  /** The signer stores one key here for each day. Deriving it takes four of the five HMACs of a request. */
  readonly signingKeys: Map<string, ArrayBuffer>;
  readonly timeoutMs: number;
  /** Replaces `timeoutMs` for a listing, once the connection is open. */
  readonly listingTimeoutMs: number;
};

export type S3Request = {
  readonly action: Action;
  readonly method: "GET" | "PUT" | "POST";
  /** What follows the URL of the bucket, already encoded. */
  readonly target: string;
  readonly body?: ObjectBody;
  /** Asks for an object's bytes from this offset on. */
  readonly fromBytes?: number;
  readonly signal: AbortSignal | undefined;
};

export type S3Reply = {
  /** The bytes of the object that was read. */
  readonly body: AsyncIterable<Uint8Array>;
  /** The offset of `body` in the object. It is 0 if the server has ignored the requested range. */
  readonly fromBytes: number;
  /** The complete reply to any other action. */
  readonly xml: string;
  readonly etag: string | undefined;
};

/** The pauses before a request is repeated after throttling, a server error or a closed connection. */
const RETRY_PAUSES_MS = [250, 1_000];
/** A closed connection, and a proxy's temporary failures. */
const RETRIED_CODES = ["ECONNRESET", "EPIPE", "HTTP 502", "HTTP 503", "HTTP 504"];
const SIGNING_KEYS_MAX = 2;
const XML_BYTES_MAX = 8 * 2 ** 20;
const ERROR_BYTES_MAX = 64 * 1024;
/** The slowest transfer that is waited for: 10 kB/s. */
const BYTES_PER_MS_MIN = 10;

/** Returns a successful reply, or undefined if the object to read does not exist. @throws BackupError */
export function sendRequest(connection: Connection, request: S3Request): Promise<S3Reply | undefined> {
  // An error names the proxy only if its route has used it.
  return connection.routes.send((route) => sendOver(route, { ...connection, proxy: route.proxy }, request));
}

async function sendOver(route: Route, connection: Connection, request: S3Request): Promise<S3Reply | undefined> {
  const { action, fromBytes = 0, signal } = request;
  const headers = { ...(await contentHeaders(request.body)), ...(fromBytes > 0 && { range: `bytes=${fromBytes}-` }) };
  for (let attempt = 0; ; attempt++) {
    const pauseMs = RETRY_PAUSES_MS[attempt];
    try {
      const reply = await exchange(route, connection, request, headers);
      const body = bodyOf(reply, connection, request);
      const isPartial = fromBytes > 0 && reply.statusCode === 206;
      if (reply.statusCode === 200 || isPartial) {
        const xml = action === "read from" ? "" : String(await firstBytes(body, XML_BYTES_MAX));
        return { body, xml, etag: reply.headers.etag, fromBytes: isPartial ? fromBytes : 0 };
      }
      const refusal = refusalOf(reply, String(await firstBytes(body, ERROR_BYTES_MAX)));
      if (action === "read from" && textOf(refusal.xml, "Code") === "NoSuchKey") return undefined;
      if (!isTemporary(refusal) || pauseMs === undefined)
        throw isFromProxy(connection, refusal)
          ? proxyRefusal(refusal.status)
          : refusalError(connection, action, refusal);
    } catch (error) {
      const failure = failureOf(error, connection, request);
      if (!RETRIED_CODES.includes(systemCodeOf(failure) ?? "") || pauseMs === undefined) throw failure;
    }
    await delay(pauseMs, undefined, { signal }).catch(() => undefined);
  }
}

/** Lets the server reject a body that was damaged on its way. Deletions and buckets with Object Lock require the MD5. */
async function contentHeaders(body: ObjectBody | undefined): Promise<Record<string, string>> {
  const [sha256, md5] = [createHash("sha256"), createHash("md5")];
  let bytes = 0;
  for await (const piece of body?.() ?? []) {
    sha256.update(piece);
    md5.update(piece);
    bytes += piece.length;
  }
  return {
    "x-amz-content-sha256": sha256.digest("hex"),
    ...(body !== undefined && { "content-length": String(bytes), "content-md5": md5.digest("base64") }),
  };
}

async function exchange(
  route: Route,
  connection: Connection,
  { action, method, target, body, signal }: S3Request,
  unsigned: Record<string, string>,
): Promise<IncomingMessage> {
  const { keys, region, caPath, timeoutMs, signingKeys } = connection;
  const url = `${connection.url}${target}`;
  // A program that uses no bucket does not load this.
  const { AwsV4Signer } = await import("aws4fetch");
  const ca = caPath === undefined ? undefined : await readCa(caPath);
  if (signingKeys.size > SIGNING_KEYS_MAX) signingKeys.clear();
  const scope = { ...keys, region, service: "s3", cache: signingKeys };
  const signed = await new AwsV4Signer({ ...scope, method, url, headers: unsigned }).sign();
  const headers = Object.fromEntries(signed.headers);
  const tunnel = new AbortController();
  const start = await prepareRequest(route, new URL(url), {
    method,
    headers,
    ca,
    timeout: timeoutMs,
    tunnelSignal: tunnel.signal,
  });
  signal?.throwIfAborted();

  return new Promise((resolve, reject) => {
    const outgoing = start();
    let reply: IncomingMessage | undefined;
    // If the signal is the cause, `failureOf` reports that instead.
    const giveUp = (): void => {
      const error = timeoutError();
      reject(error);
      (reply ?? outgoing).destroy(error);
      if (!outgoing.socket) tunnel.abort();
    };
    const silenceMs = silenceMsMax(connection, action);
    const tunnelDeadline = setTimeout(giveUp, timeoutMs);
    const deadline = setTimeout(giveUp, silenceMs + Number(unsigned["content-length"] ?? 0) / BYTES_PER_MS_MIN);
    signal?.addEventListener("abort", giveUp);
    outgoing.setTimeout(silenceMs, giveUp).on("error", reject);
    outgoing.on("socket", () => clearTimeout(tunnelDeadline));
    outgoing.on("close", () => {
      clearTimeout(tunnelDeadline);
      clearTimeout(deadline);
      signal?.removeEventListener("abort", giveUp);
    });
    outgoing.on("response", (incoming) => {
      clearTimeout(deadline);
      reply = incoming;
      // A server can refuse an upload before it has received the body.
      if (incoming.statusCode !== 200) incoming.on("close", () => outgoing.destroy());
      resolve(incoming);
    });
    void writePieces(body?.() ?? [], outgoing);
  });
}

function silenceMsMax({ timeoutMs, listingTimeoutMs }: Connection, action: Action): number {
  return action === "list" ? listingTimeoutMs : timeoutMs;
}

function readCa(path: string): Promise<Buffer> {
  return readFile(path).catch((cause: unknown) => {
    throw ioError(cause, path, "correct AWS_CA_BUNDLE");
  });
}

async function* bodyOf(reply: IncomingMessage, connection: Connection, request: S3Request): AsyncGenerator<Buffer> {
  let deadlineMs = performance.now() + silenceMsMax(connection, request.action);
  try {
    for await (const piece of reply) {
      deadlineMs += piece.length / BYTES_PER_MS_MIN;
      if (performance.now() > deadlineMs) throw timeoutError();
      yield piece;
    }
  } catch (error) {
    throw failureOf(error, connection, request);
  }
}

/** Returns whether a proxy has answered instead of the server, whose errors have a code. */
function isFromProxy({ proxy }: Connection, { xml }: Refusal): boolean {
  return proxy !== undefined && textOf(xml, "Code") === undefined;
}

function refusalOf({ statusCode = 0, headers }: IncomingMessage, xml: string): Refusal {
  const skewMs = headers.date === undefined ? undefined : Date.now() - Date.parse(headers.date);
  return { status: statusCode, xml, region: headers["x-amz-bucket-region"]?.toString(), skewMs };
}

function timeoutError(): Error {
  return Object.assign(new Error("timed out"), { code: "ETIMEDOUT" });
}

function failureOf(error: unknown, connection: Connection, { action, signal }: S3Request): BackupError {
  if (signal?.aborted === true)
    return new BackupError("ABORTED", `the request to ${connection.address} was canceled`, { cause: signal.reason });
  if (error instanceof BackupError) return error;
  return connectionError(connection, action, requestErrorCode(error as Error));
}
