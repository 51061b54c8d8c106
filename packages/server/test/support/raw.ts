/** A client that writes any bytes to a socket, and reads only when the test lets it. */
import { once } from "node:events";
import type { Socket } from "node:net";
import { FrameReader, type Json, type JsonObject, stringifyJson } from "@ovnha/client/core";
import { dialRemote } from "@ovnha/testkit/raw-client";

export class RawClient implements Disposable {
  readonly socket: Socket;
  readonly closed: Promise<void>;
  readonly #reader = new FrameReader();
  #id = 0;

  constructor(remote: string) {
    this.socket = dialRemote(remote).on("error", () => {});
    this.closed = new Promise((resolve) => this.socket.once("close", () => resolve()));
  }

  /** Returns the id of the request. */
  send(method: string, ...params: Json[]): number {
    this.socket.write(stringifyJson({ id: ++this.#id, method, params }));
    return this.#id;
  }

  /** The next message; undefined if the connection has ended. */
  async next(): Promise<JsonObject | undefined> {
    for (;;) {
      const message = this.#reader.next();
      if (message !== undefined) return message;
      const chunk = this.socket.read() as Buffer | null;
      if (chunk !== null) this.#reader.push(chunk);
      else if (this.socket.destroyed) return undefined;
      else await Promise.race([once(this.socket, "readable").catch(() => {}), this.closed]);
    }
  }

  /** Returns the result or the error. Messages before the reply are skipped. */
  async call(method: string, ...params: Json[]): Promise<Json> {
    const id = this.send(method, ...params);
    for (let message = await this.next(); message !== undefined; message = await this.next())
      if (message["id"] === id) return message["error"] ?? message["result"] ?? null;
    throw new Error(`the connection ended before the reply to ${method}`);
  }

  [Symbol.dispose](): void {
    this.socket.destroy();
  }
}
