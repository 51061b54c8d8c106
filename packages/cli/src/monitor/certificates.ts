/** When the certificates expire: those that the site file names, and those that the servers show to clients. */
import { X509Certificate } from "node:crypto";
import type { CertificateSample } from "@ovnha/cluster/metrics";
import { openSession } from "@ovnha/ovsdb";
import { readText } from "../terminal/read.ts";
import { ASK_MS, type Reach } from "./reach.ts";

const FILE_BYTES_MAX = 1_048_576;

/** Leaves out servers that cannot be reached, which the findings report. @throws if a file cannot be read */
export async function readCertificates(reach: Reach): Promise<CertificateSample[]> {
  const { ca, certificate } = reach.site.tls ?? {};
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
  const remedy = "check tls: in the site file";
  const text = (await readText(path, { bytesMax: FILE_BYTES_MAX, remedy })) ?? "";
  const blocks = text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g);
  if (blocks === null) throw new Error(`${path} has no certificate in PEM format; ${remedy}`);
  return [
    { certificate: path, expiresMs: choose(...blocks.map((pem) => Date.parse(new X509Certificate(pem).validTo))) },
  ];
}

async function ofServer(remote: string, { tls, signal }: Reach): Promise<CertificateSample[]> {
  await using session = openSession(remote, { tls, signal, connectMs: ASK_MS });
  const expiresMs = (await session.ready().catch(() => undefined))?.tls?.expiresMs;
  return expiresMs === undefined ? [] : [{ certificate: remote, expiresMs }];
}
