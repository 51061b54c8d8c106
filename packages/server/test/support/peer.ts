/** Two servers behind one face: the one under test, without sockets, and a real ovsdb-server. */
import { randomUUID } from "node:crypto";
import type { Socket } from "node:net";
import { FrameReader, type Json, type JsonObject, parseSchema } from "@ovnha/client/core";
import { type AcceptedConnection, encodeMessage, request, success } from "@ovnha/client/transport";
import { dialRemote } from "@ovnha/testkit/raw-client";
import { Output } from "../../src/session/edge/output.ts";
import { DatabaseServer } from "../../src/session/server.ts";
import { createSession, type Session } from "../../src/session/session.ts";
import { Database } from "../../src/table/database.ts";

export interface Answer {
  readonly result?: Json;
  readonly error?: Json;
}

export interface Peer {
  call(method: string, params: readonly Json[]): Promise<Answer>;
  /** Notifications since the last call of this function. */
  notices(): readonly { readonly method: string; readonly params: readonly Json[] }[];
}

/** Empties the outbox of a session, and returns the messages as a client reads them. */
export function messagesOf({ outbox }: Session): JsonObject[] {
  const reader = new FrameReader();
  const write = (text: string | Uint8Array, done: () => void): void => {
    reader.push(Buffer.from(text));
    done();
  };
  new Output({ write } as AcceptedConnection, outbox, () => {}).send(undefined);
  const messages: JsonObject[] = [];
  for (let message = reader.next(); message !== undefined; message = reader.next()) messages.push(message);
  return messages;
}

export class OwnPeer implements Peer {
  readonly server: DatabaseServer = new DatabaseServer({ newUuid: randomUUID });
  readonly session: Session = createSession("test");
  nowMs = 0;
  #id = 0;
  #notices: { method: string; params: readonly Json[] }[] = [];

  constructor(schema: Json) {
    this.server.serve(new Database(parseSchema(schema)));
    this.server.open(this.session);
  }

  async call(method: string, params: readonly Json[]): Promise<Answer> {
    const id = ++this.#id;
    this.server.receive(this.session, { id, method, params }, this.nowMs);
    let answer: Answer | undefined;
    for (const message of messagesOf(this.session)) {
      const { method: kind, params: given, result = null, error = null } = message;
      if (typeof kind === "string") this.#notices.push({ method: kind, params: given as readonly Json[] });
      else if (message["id"] === id) answer = error === null ? { result } : { error };
    }
    if (answer === undefined) throw new Error(`${method} has no answer yet`);
    // As a client sees it.
    return JSON.parse(
      JSON.stringify(answer, (_, value: unknown) => (typeof value === "bigint" ? `${value}n` : value)),
    ) as Answer;
  }

  notices(): { method: string; params: readonly Json[] }[] {
    return this.#notices.splice(0);
  }
}

export class RealPeer implements Peer, Disposable {
  readonly #socket: Socket;
  readonly #reader = new FrameReader();
  readonly #waiting = new Map<number, (answer: Answer) => void>();
  #notices: { method: string; params: readonly Json[] }[] = [];
  #id = 0;
  #fail: (error: Error) => void = () => {};

  constructor(remote: string) {
    this.#socket = dialRemote(remote);
    this.#socket.on("error", () => {}).on("close", () => this.#fail(new Error("the server closed the connection")));
    this.#socket.on("data", (chunk: Buffer) => {
      this.#reader.push(chunk);
      for (let message = this.#reader.next(); message !== undefined; message = this.#reader.next()) this.#take(message);
    });
  }

  #take(message: JsonObject): void {
    const { id, method, params, result, error } = message;
    if (method === "echo") this.#socket.write(encodeMessage(success(id as Json, params as Json)));
    else if (typeof method === "string") this.#notices.push({ method, params: params as readonly Json[] });
    else {
      this.#waiting.get(id as number)?.(
        (error ?? null) === null ? { result: result as Json } : { error: error as Json },
      );
      this.#waiting.delete(id as number);
    }
  }

  call(method: string, params: readonly Json[]): Promise<Answer> {
    const id = ++this.#id;
    return new Promise((resolve, reject) => {
      this.#fail = reject;
      if (this.#socket.destroyed) reject(new Error("the server closed the connection"));
      this.#waiting.set(id, (answer) =>
        resolve(
          JSON.parse(
            JSON.stringify(answer, (_, value: unknown) => (typeof value === "bigint" ? `${value}n` : value)),
          ) as Answer,
        ),
      );
      this.#socket.write(encodeMessage(request(id, method, params)));
    });
  }

  notices(): { method: string; params: readonly Json[] }[] {
    return this.#notices.splice(0);
  }

  [Symbol.dispose](): void {
    this.#socket.destroy();
  }
}
