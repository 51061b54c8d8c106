/** Keeps the small members of a record, and drops its rows. Only the syntax of the rows is checked. */
import type { Json } from "@ovnha/client/core";
import { ANNOTATION_BYTES_MAX, annotationFault } from "../record/annotations.ts";
import { type JsonVisitor, JsonScanner } from "../scan/json-scanner.ts";
import { NAME_BYTES_MAX, nameText } from "../scan/text.ts";

/** The most characters that a record may have without its rows: ids, and one list of members. */
const KEPT_CHARS_MAX = 4 << 20;

/** Longer than any text that is compared. */
const TEXT_BYTES_MAX = 16;
const DATA = '"data"';
const SNAPSHOT = '"prev_data"';

/** Bytes come in pieces; what `finish` gives has `{}` or `[]` in the place of every schema and transaction. */
export class RecordSieve implements JsonVisitor {
  readonly #scanner = new JsonScanner(this);
  readonly #decoder = new TextDecoder();
  #kept = "";
  #piece: Uint8Array = new Uint8Array();
  #position = 0;
  /** Where the part of this piece begins that is kept; undefined while rows go by. */
  #from: number | undefined = 0;
  /** Containers that were opened: 1 in the record, 2 in its data, 3 in the transaction. */
  #depth = 0;
  /** The name of the member that the scanner is in, with its quotes. */
  #name = "";
  /** The elements of the data: "{" for an object, "[" for an array, else the text. */
  #parts: string[] = [];
  #element = "";
  #fault: string | undefined;
  /** The name of the transaction's member that the scanner is in, without quotes. */
  #member = "";
  /** What is wrong with the transaction's annotations, by name. Of members with one name, the last one counts. */
  readonly #annotationFaults = new Map<string, string>();
  /** The last bytes before this piece, for a short text that begins there. */
  #seam = "";

  /** Why the data of the last record cannot be applied, although ovsdb-tool takes it. */
  get dataFault(): string | undefined {
    return this.#fault;
  }

  reset(): void {
    this.#scanner.reset();
    this.#kept = "";
    this.#position = 0;
    this.#from = 0;
    this.#depth = 0;
    this.#name = "";
    this.#parts = [];
    this.#seam = "";
    // The decoder may hold the beginning of a character from the record before.
    this.#decoder.decode();
    this.#fault = undefined;
  }

  push(piece: Uint8Array): void {
    this.#piece = piece;
    this.#scanner.push(piece, 0, piece.length, this.#position);
    const end = this.#position + piece.length;
    if (this.#from !== undefined) {
      this.#keep(end, true);
      this.#from = end;
    }
    this.#position = end;
    this.#seam = (this.#seam + String.fromCharCode(...piece.subarray(-NAME_BYTES_MAX))).slice(-NAME_BYTES_MAX);
  }

  finish(): { readonly value: Json } | "json" | "object" {
    if (!this.#scanner.finish(this.#position)) return "json";
    if (!this.#scanner.rootIsObject) return "object";
    try {
      return { value: JSON.parse(this.#kept + this.#decoder.decode()) as Json };
    } catch {
      return "json";
    }
  }

  open(isObject: boolean, start: number): boolean {
    if (this.#depth === 3) return false;
    const isData = this.#isData;
    if (this.#depth === 1 && isData) {
      // Of members with one name, the last one counts.
      this.#parts = [];
      this.#fault = undefined;
      this.#annotationFaults.clear();
    }
    if (this.#depth === 0 || (this.#depth === 1 && isData && !isObject)) {
      this.#depth++;
      return true;
    }
    if (!isData) return false;
    this.#keep(start, false);
    this.#from = undefined;
    this.#element = isObject ? "{" : "[";
    if (this.#depth === 1) this.#fault = "the data is an object, not an array of a schema and a transaction";
    const isTransaction = this.#depth === 2 && isObject && this.#parts.length === 1;
    if (isTransaction) this.#depth++;
    return isTransaction;
  }

  key(start: number, end: number, isPlain: boolean): void {
    if (this.#depth === 3) this.#member = nameText(this.#text(start, end, NAME_BYTES_MAX)).slice(1, -1);
    if (this.#depth !== 1) return;
    this.#name = isPlain ? this.#text(start, end, TEXT_BYTES_MAX) : nameText(this.#text(start, end, NAME_BYTES_MAX));
  }

  value(start: number, end: number): void {
    if (!this.#isData) return;
    if (this.#depth === 3) {
      const fault = annotationFault(this.#member, this.#text(start, end, ANNOTATION_BYTES_MAX));
      if (fault === undefined) this.#annotationFaults.delete(this.#member);
      else this.#annotationFaults.set(this.#member, fault);
      return;
    }
    const isContainer = this.#from === undefined;
    if (this.#depth === 2) this.#parts.push(isContainer ? this.#element : this.#text(start, end, TEXT_BYTES_MAX));
    if (!isContainer) return;
    this.#kept += "{}";
    this.#from = end;
  }

  close(end: number): void {
    const depth = this.#depth--;
    // The whole transaction is one element of the data.
    if (depth === 3) this.value(end, end);
    if (depth !== 2) return;
    [this.#fault] = this.#annotationFaults.values();
    const [schema, transaction] = this.#parts;
    const mayLackSchema = this.#name === DATA;
    const fits =
      this.#parts.length === 2 &&
      (schema === "{" || (mayLackSchema && schema === "null")) &&
      (transaction === "{" || transaction === "null");
    if (!fits)
      this.#fault = `the data is not an array of a schema${mayLackSchema ? " or null" : ""} and a transaction or null`;
  }

  get #isData(): boolean {
    return this.#name === DATA || this.#name === SNAPSHOT;
  }

  /** Short texts alone, which begin in this piece or the one before; "" for others. */
  #text(start: number, end: number, bytesMax: number): string {
    if (end - start > bytesMax) return "";
    const before = this.#position - start;
    let text = before > 0 ? this.#seam.slice(-before) : "";
    for (let at = Math.max(0, -before); at < end - this.#position; at++)
      text += String.fromCharCode(this.#piece[at] as number);
    return text;
  }

  #keep(end: number, more: boolean): void {
    if (this.#from === undefined || this.#kept.length > KEPT_CHARS_MAX) return;
    const from = Math.max(0, this.#from - this.#position);
    const part = this.#piece.subarray(from, end - this.#position);
    this.#kept += this.#decoder.decode(part, { stream: more });
  }
}
