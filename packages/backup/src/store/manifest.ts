/** The manifest beside a backup: what was copied, from where, and the hash that detects changes. */
import { z } from "zod";
import { BackupError } from "../error.ts";
import { CONTINUITY_SHAPE, type ContinuityLabel, type IdentityLabel, LABEL_SHAPE } from "./label.ts";

/** Increased when an older program would misread a manifest. */
export const FORMAT_VERSION = 1;

/** Where a backup's rows come from. */
export type BackupSource = {
  /** `server`: read over the protocol. `file`: read from a database file. */
  readonly kind: "server" | "file";
  /** The remote or the path. */
  readonly place: string;
  readonly model: "standalone" | "clustered" | "relay";
  readonly role?: "leader" | "follower" | undefined;
  /** How many members were asked, and how many answered and were connected to their cluster. */
  readonly asked?: number | undefined;
  readonly answered?: number | undefined;
  /** What the operator should know before a restore, such as a member that was behind. */
  readonly warnings: readonly string[];
  /** The server was a relay, a standby or a disconnected member. Absent for files and in older manifests; use {@link mayBeOld}. */
  readonly mayBeOld?: boolean | undefined;
};

/** Part of the stored format: before `source.mayBeOld`, a warning that began with the place and ended like this was the only mark. */
const LEGACY_STALE_SUFFIX = "may be old";

/** Returns whether the rows were read from a relay, a standby or a member that was cut off. */
export function mayBeOld(source: BackupSource): boolean {
  const isLegacyMark = (text: string): boolean =>
    text.startsWith(`${source.place} `) && text.endsWith(LEGACY_STALE_SUFFIX);
  return source.model === "relay" || (source.mayBeOld ?? source.warnings.some(isLegacyMark));
}

/** The cluster at the time of the backup. */
export type BackupCluster = {
  readonly cid: string;
  /** The id of the server that was read. Undefined: the source did not report it. */
  readonly sid?: string | undefined;
  /** The backup includes every log entry up to this index. */
  readonly index?: number | undefined;
  /** The backup includes no log entry after this index. It is greater than `index` if clients wrote during the backup. */
  readonly indexMax?: number | undefined;
  /** The Raft term. Only a control socket or a database file reports it. */
  readonly term?: number | undefined;
  /** The id of the last transaction in the backup (`monitor_cond_since`). */
  readonly lastTransaction?: string | undefined;
  /** The election timer, which a restore keeps. The client protocol does not report it, so it can be unknown. */
  readonly electionTimerMs?: number | undefined;
};

/** Describes a backup, so that a program can check it. */
export type Manifest = IdentityLabel &
  ContinuityLabel & {
    readonly format: "ovnha-backup";
    readonly formatVersion: 1;
    /** ISO 8601, UTC: when the rows were read. */
    readonly createdAt: string;
    /** How long the backup took, in ms. */
    readonly durationMs: number;
    readonly database: string;
    readonly schema: { readonly version?: string | undefined; readonly cksum?: string | undefined };
    /** Absent for a standalone source. */
    readonly cluster?: BackupCluster | undefined;
    /** Rows of each table of the schema, empty tables included. */
    readonly rows: { readonly [table: string]: number };
    /** How many of the `Address_Set` rows hold the clients' write keys, and so are not the site's data. Absent if none does. */
    readonly keyRows?: number | undefined;
    readonly file: {
      /** A name without a folder: the manifest is in the same folder. */
      readonly name: string;
      readonly compression: "none" | "gzip";
      /** Size and SHA-256 of the file, compressed if it is. */
      readonly bytes: number;
      readonly sha256: string;
      /** Size of the standalone database in the file, uncompressed. */
      readonly contentBytes: number;
    };
    readonly source: BackupSource;
    readonly tool: { readonly name: string; readonly version: string; readonly engine: "native" | "ovsdb-tool" };
    /** The databases that were backed up together, including this one. */
    readonly set: { readonly id: string; readonly databases: readonly string[] };
    /** `nb_cfg` of NB_Global or SB_Global, which shows how far ovn-northd was. */
    readonly nbCfg?: number | undefined;
    /** The UUID of the row in `NB_Global` or `SB_Global`. It survives a rebuild, but not a bootstrap. */
    readonly globalRow?: string | undefined;
  };

const uuid = z.string().regex(/^[0-9a-f]{8}-([0-9a-f]{4}-){3}[0-9a-f]{12}$/, "must be a UUID");
const count = z.number().int().min(0);
const sha256 = z.string().regex(/^[0-9a-f]{64}$/, "must be 64 hexadecimal digits in lower case");

const manifestSchema: z.ZodType<Manifest> = z.object({
  format: z.literal("ovnha-backup"),
  formatVersion: z.literal(FORMAT_VERSION),
  createdAt: z.iso.datetime(),
  durationMs: z.number().min(0),
  database: z.string().min(1),
  schema: z.object({ version: z.string().optional(), cksum: z.string().optional() }),
  cluster: z
    .object({
      cid: uuid,
      sid: uuid.optional(),
      index: count.optional(),
      indexMax: count.optional(),
      term: count.optional(),
      lastTransaction: uuid.optional(),
      electionTimerMs: count.optional(),
    })
    .optional(),
  rows: z.record(z.string(), count),
  keyRows: count.optional(),
  file: z.object({
    name: z
      .string()
      .min(1)
      .refine(
        (name) => !/[/\\\0]/.test(name) && name !== "." && name !== "..",
        "must be a file name without a directory",
      ),
    compression: z.enum(["none", "gzip"]),
    bytes: count,
    sha256,
    contentBytes: count,
  }),
  source: z.object({
    kind: z.enum(["server", "file"]),
    place: z.string(),
    model: z.enum(["standalone", "clustered", "relay"]),
    role: z.enum(["leader", "follower"]).optional(),
    asked: count.optional(),
    answered: count.optional(),
    warnings: z.array(z.string()),
    mayBeOld: z.boolean().optional(),
  }),
  tool: z.object({ name: z.string(), version: z.string(), engine: z.enum(["native", "ovsdb-tool"]) }),
  set: z.object({ id: z.string().min(1), databases: z.array(z.string()).min(1) }),
  nbCfg: z.number().int().optional(),
  globalRow: z.string().optional(),
  ...LABEL_SHAPE,
  ...CONTINUITY_SHAPE,
});

/**
 * Parses a manifest, and ignores unknown keys. `path` is for messages.
 * @throws BackupError `MANIFEST` with the invalid key, or the unknown format version
 */
export function parseManifest(text: string, path: string): Manifest {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (cause) {
    throw new BackupError("MANIFEST", `${path} is not valid JSON: ${(cause as Error).message}`, { path, cause });
  }
  const version = (json as { formatVersion?: unknown } | null)?.formatVersion;
  if (typeof version === "number" && version > FORMAT_VERSION)
    throw new BackupError(
      "MANIFEST",
      `${path} has format version ${version}, but this ovnha supports only version ${FORMAT_VERSION}`,
      {
        path,
        remedy: "use a newer ovnha",
      },
    );
  const read = manifestSchema.safeParse(json);
  if (read.success) return read.data;
  const issues = read.error.issues.map((issue) => `${issue.path.join(".") || "the file"}: ${issue.message}`);
  throw new BackupError("MANIFEST", `${path} is not a valid backup manifest: ${issues.slice(0, 5).join("; ")}`, {
    path,
  });
}

/** Returns the text of a manifest file. */
export function formatManifest(manifest: Manifest): string {
  return `${JSON.stringify(manifest, undefined, 2)}\n`;
}

/** Returns the number of rows in all tables. */
export function totalRows(manifest: Pick<Manifest, "rows">): number {
  return Object.values(manifest.rows).reduce((sum, rows) => sum + rows, 0);
}
