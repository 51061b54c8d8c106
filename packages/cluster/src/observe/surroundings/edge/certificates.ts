/** When the certificates expire: those that the site file names, and those that the servers show to clients. */
import { X509Certificate } from "node:crypto";
import { createReadStream } from "node:fs";
import { text } from "node:stream/consumers";
import { openSession } from "@ovnha/client";
import type { CertificateSample } from "../types.ts";
import type { Reach } from "./questions.ts";

const FILE_BYTES_MAX = 1_048_576;

/** Leaves out servers that cannot be reached, which the findings report. @throws if a file cannot be read */
export async function readCertificates(reach: Reach): Promise<CertificateSample[]> {
  const { ca, certificate } = reach.site.tls ?? {};
  // Without any TLS file, every handshake would fail, and leave an error in the server's log.
  if (ca === undefined && certificate === undefined) return [];
  const remotes = [...reach.targets.values()].flat().flatMap((target) => target.remotes);
  const samples = await Promise.all([
    // A file of authorities often keeps an expired one beside its successor. A chain ends with its first expiry.
    ca === undefined ? [] : ofFile(ca, Math.max),
    certificate === undefined ? [] : ofFile(certificate, Math.min),
    ...remotes.filter((remote) => remote.startsWith("ssl:")).map((remote) => ofServer(remote, reach)),
  ]);
  return samples.flat();
}

async function ofFile(path: string, choose: (...timesMs: number[]) => number): Promise<CertificateSample[]> {
  const remedy = 'check the "tls" settings in the site file';
  const pems = await text(createReadStream(path, { end: FILE_BYTES_MAX })).catch((cause: Error) => {
    throw new Error(`${path} cannot be read: ${cause.message}; ${remedy}`, { cause });
  });
  const blocks = pems.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g);
  if (blocks === null) throw new Error(`${path} has no certificate in PEM format; ${remedy}`);
  return [
    { certificate: path, expiresMs: choose(...blocks.map((pem) => Date.parse(new X509Certificate(pem).validTo))) },
  ];
}

async function ofServer(remote: string, { tls, signal, timeoutMs }: Reach): Promise<CertificateSample[]> {
  await using session = openSession(remote, { tls, signal, connectMs: timeoutMs });
  const expiresMs = (await session.ready().catch(() => undefined))?.tls?.expiresMs;
  return expiresMs === undefined ? [] : [{ certificate: remote, expiresMs }];
}
