/**
 * Reads the two messages that a cluster sends for each commit directly from their bytes: its new log index, and the reply.
 * They are so short that starting the general parser costs more than reading them. All other bytes are left to that parser.
 */
import { type ByteCursor, Token } from "./byte-cursor.ts";
import type { Json } from "./json.ts";
import { type JsonRpcMessage, NotificationObject, success } from "./message.ts";

/** The id of the client's monitor of `_Server`. */
export const SERVER_MONITOR: readonly string[] = Object.freeze(["ovnha", "_Server"]);

/** The compiler lets a getter replace `params` only if the base class does not declare it. */
const Notification: new (method: string) => Omit<NotificationObject, "params"> = NotificationObject;

/** An update of that monitor that changes only the log index of one database. */
export class IndexUpdate extends Notification {
  /** The uuid of the database's row. */
  readonly row: string;
  readonly index: number;

  constructor(row: string, index: number) {
    super("update2");
    this.row = row;
    this.index = index;
  }

  /** Made on demand, because the session seldom needs it. */
  get params(): object[] {
    return [SERVER_MONITOR, { Database: { [this.row]: { modify: { index: this.index } } } }];
  }
}

const UPDATE = new Token(`{"id":null,"method":"update2","params":[${JSON.stringify(SERVER_MONITOR)},{"Database":{`);
const INDEX = new Token(':{"modify":{"index":');
const UPDATE_END = new Token("}}}}]}");
const REPLY = new Token('{"id":');
const RESULTS = new Token(',"result":[');
const INSERTED = new Token('{"uuid":["uuid",');
const COUNT = new Token('{"count":');
const REPLY_END = new Token('],"error":null}');

const COMMA = 0x2c;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;
const CLOSE_BRACKET = 0x5d;

/** Reads the messages of one connection. */
export class CommitMessages {
  /** The row of the last index update. The next one nearly always has the same, and then needs no new string. */
  #last: { readonly row: string; readonly token: Token } | undefined;

  /** Returns the message at the cursor and leaves the cursor behind it; undefined if it is not one of the two. */
  read(cursor: ByteCursor): JsonRpcMessage | undefined {
    return cursor.skip(UPDATE) ? this.#readUpdate(cursor) : readReply(cursor);
  }

  #readUpdate(cursor: ByteCursor): IndexUpdate | undefined {
    if (this.#last === undefined || !cursor.skip(this.#last.token)) {
      const row = cursor.uuid();
      if (row === null) return undefined;
      this.#last = { row, token: new Token(`"${row}"`) };
    }
    const index = cursor.skip(INDEX) ? cursor.integer() : null;
    return index !== null && index > 0 && cursor.skip(UPDATE_END) ? new IndexUpdate(this.#last.row, index) : undefined;
  }
}

function readReply(cursor: ByteCursor): JsonRpcMessage | undefined {
  const id = cursor.skip(REPLY) ? cursor.integer() : null;
  if (id === null || id <= 0 || !cursor.skip(RESULTS)) return undefined;
  const results: Json[] = [];
  do {
    const result = readResult(cursor);
    if (result === undefined) return undefined;
    results.push(result);
  } while (cursor.skipByte(COMMA));
  return cursor.skip(REPLY_END) ? success(id, results) : undefined;
}

/** The result of an operation that succeeded and is not a `select` (RFC 7047 §5.2). */
function readResult(cursor: ByteCursor): Json | undefined {
  let result: Json | undefined;
  if (cursor.skip(INSERTED)) {
    const uuid = cursor.uuid();
    if (uuid !== null && cursor.skipByte(CLOSE_BRACKET)) result = { uuid: ["uuid", uuid] };
  } else if (cursor.skip(COUNT)) {
    const count = cursor.integer();
    if (count !== null) result = { count };
  } else if (cursor.skipByte(OPEN_BRACE)) result = {};
  return cursor.skipByte(CLOSE_BRACE) ? result : undefined;
}
