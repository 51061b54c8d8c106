/** The problems that a check finds. Their number is limited, because a damaged file can have millions. */

export type ProblemCode =
  /** The file does not match its manifest: size, SHA-256, content, database or schema. */
  | "MANIFEST"
  /** There is no manifest to compare the file with. A warning. */
  | "NO_MANIFEST"
  /** The compressed file cannot be unpacked. */
  | "COMPRESSION"
  /** The file may be a good backup, in a form that must be unpacked by hand. It was not checked. */
  | "UNOPENED"
  /** The file is not a database, or is that of a server that has no rows yet. */
  | "NOT_DATABASE"
  /** A record is incomplete or has the wrong hash. */
  | "STRUCTURE"
  /** The schema or a transaction that ovsdb-server refuses. */
  | "SCHEMA"
  /** A value that does not match the type of its column. */
  | "VALUE"
  /** A strong reference to a missing row, which ovsdb-server refuses. */
  | "REFERENCE"
  /** A weak reference to a missing row, which ovsdb-server removes. A warning. */
  | "WEAK_REFERENCE"
  /** A row without a reference to it, in a table that is not root. A warning. */
  | "UNREFERENCED"
  /** Two rows with the same values in a unique index. */
  | "INDEX"
  /** More rows than `maxRows` of the table allows, or another number than in the manifest. */
  | "ROWS"
  /** Far fewer rows or an older log than the verified backup before, or a `doubt` in the manifest. The file itself is not damaged. */
  | "LOSS"
  /** A real ovsdb-server does not start on the file, or serves other rows. */
  | "SERVED"
  /** The mark with the result could not be written. A warning. */
  | "MARK";

export type Problem = {
  readonly severity: "error" | "warning";
  readonly code: ProblemCode;
  readonly message: string;
  readonly table?: string | undefined;
  readonly uuid?: string | undefined;
  readonly column?: string | undefined;
};

const WARNINGS: ReadonlySet<ProblemCode> = new Set<ProblemCode>([
  "NO_MANIFEST",
  "WEAK_REFERENCE",
  "UNREFERENCED",
  "MARK",
]);

/** Collects problems up to a limit. */
export class Problems {
  readonly #max: number;
  readonly #list: Problem[] = [];
  #errors = 0;
  #leftOut = 0;

  /** `max`: how many are kept. Others are counted. */
  constructor(max: number) {
    this.#max = max;
  }

  add(
    code: ProblemCode,
    message: string,
    place: Pick<Problem, "table" | "uuid" | "column"> = {},
    severity: Problem["severity"] = WARNINGS.has(code) ? "warning" : "error",
  ): void {
    if (severity === "error") this.#errors++;
    if (this.#list.length < this.#max) this.#list.push({ severity, code, message, ...place });
    else this.#leftOut++;
  }

  /** True if there is no error. There may be warnings. */
  get ok(): boolean {
    return this.#errors === 0;
  }

  get list(): readonly Problem[] {
    return this.#list;
  }

  get leftOut(): number {
    return this.#leftOut;
  }
}
