import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import type { OpenedInfo } from "../connection.ts";

/** Returns the addresses of an open socket, and the negotiated TLS parameters. */
export function openedInfo(socket: Socket): OpenedInfo {
  const { remoteAddress, remotePort, localAddress, localPort } = socket;
  const secure = socket as Partial<TLSSocket>;
  const tls =
    secure.encrypted === true
      ? {
          tls: {
            protocol: secure.getProtocol?.() ?? "",
            cipher: secure.getCipher?.().name ?? "",
            peer: peerName(secure),
            expiresMs: Date.parse(secure.getPeerCertificate?.()?.valid_to ?? "") || undefined,
          },
        }
      : {};
  return { remoteAddress, remotePort, localAddress, localPort, ...tls };
}

function peerName(socket: Partial<TLSSocket>): string {
  const { subject, subjectaltname } = socket.getPeerCertificate?.() ?? {};
  const commonName = subject?.CN;
  return subjectaltname ?? (Array.isArray(commonName) ? commonName.join(", ") : commonName) ?? "";
}
