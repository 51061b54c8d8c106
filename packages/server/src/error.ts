/** Errors as ovsdb-server reports them: an object with a tag, details and the JSON at fault (RFC 7047 §3.1, `<error>`). */
import type { Json, JsonObject } from "@ovnha/client/core";
import { sortedJson } from "./value/json-text.ts";

/** An operation or a request that failed. It becomes an `<error>` on the wire. */
export class OperationError extends Error {
  override readonly name = "OperationError";
  readonly tag: string;
  readonly details: string;
  readonly syntax: string | undefined;

  constructor(tag: string, details: string, at?: Json) {
    super(`${tag}: ${details}`);
    this.tag = tag;
    this.details = details;
    this.syntax = at === undefined ? undefined : sortedJson(at);
  }

  /** The object that a client receives. */
  toJson(): JsonObject {
    return {
      error: this.tag,
      details: this.details,
      ...(this.syntax === undefined ? {} : { syntax: this.syntax }),
    };
  }
}

/** A "syntax error" that quotes the JSON at fault. */
export function syntaxError(at: Json | undefined, details: string, tag = "syntax error"): OperationError {
  return new OperationError(tag, details, at);
}

/** The value breaks a constraint of the schema. */
export function constraintViolation(details: string): OperationError {
  return new OperationError("constraint violation", details);
}

/** A request would exceed a limit of the server. */
export function exhausted(details: string): OperationError {
  return new OperationError("resources exhausted", details);
}

/** Returns what a client is told of something that was thrown. @throws whatever is a defect of the server. */
export function refusal(error: unknown): OperationError {
  if (error instanceof OperationError) return error;
  // A short request can give many rows the same long value, and their text is then longer than a string can be.
  if (error instanceof RangeError) return exhausted(`the transaction is too large (${error.message}); split it`);
  throw error;
}

/** A function was called with a wrong argument or an unknown option. */
export class ArgumentError extends TypeError {
  readonly code = "ARGUMENT";
}
