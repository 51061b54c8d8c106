/** The content of a site file, as its schema accepts it. */
import type { KeeperLimits } from "./keeper.ts";
import type { ClientReset, Command, NetworkProof, NorthdCommands, Owner } from "./profile.ts";

/** Paths and commands of one server, where they differ from the profile. */
export interface ServerPaths {
  readonly file?: string | undefined;
  readonly companions?: readonly string[] | undefined;
  readonly control?: string | undefined;
  readonly socket?: string | undefined;
  readonly pidFile?: string | undefined;
  readonly log?: string | undefined;
  readonly schema?: string | undefined;
  readonly toolPrefix?: readonly string[] | undefined;
  readonly stop?: readonly Command[] | undefined;
  readonly start?: readonly Command[] | undefined;
  readonly restart?: readonly Command[] | undefined;
}

export interface ServerFile extends ServerPaths {
  readonly remote?: string | undefined;
  readonly address?: string | undefined;
  /** The server is a relay, which has no database file and no vote. */
  readonly relay?: boolean | undefined;
}

export interface SshFile {
  readonly host: string;
  readonly user?: string | undefined;
  readonly port?: number | undefined;
  readonly identityFile?: string | undefined;
  readonly options?: Readonly<Record<string, string>> | undefined;
}

export interface PodFile {
  readonly pod?: string | undefined;
  readonly selector?: string | undefined;
  readonly node?: string | undefined;
  readonly namespace?: string | undefined;
  readonly container?: string | undefined;
  readonly context?: string | undefined;
  readonly kubeconfig?: string | undefined;
  readonly kubectl?: string | undefined;
}

export interface OtherFile {
  readonly remote?: string | undefined;
  readonly control?: string | undefined;
  readonly log?: string | undefined;
  readonly file?: string | undefined;
}

export interface MemberFile {
  readonly name: string;
  readonly address?: string | undefined;
  readonly ssh?: string | SshFile | undefined;
  readonly sudo?: boolean | undefined;
  readonly pod?: string | PodFile | undefined;
  /** Where clients reach the server, or more; `false`: the member does not serve the database. */
  readonly nb?: string | ServerFile | false | undefined;
  readonly sb?: string | ServerFile | false | undefined;
  /** `false`: ovnha never starts or stops an ovn-northd on this member. */
  readonly northd?: NorthdCommands | false | undefined;
  readonly databases?: Readonly<Record<string, string | OtherFile>> | undefined;
  readonly values?: Readonly<Record<string, string>> | undefined;
}

type NumberOrEach = number | Record<string, number>;

export interface SiteFile {
  readonly profile?: string | undefined;
  readonly values?: Readonly<Record<string, string>> | undefined;
  readonly sudo?: boolean | undefined;
  readonly members: readonly MemberFile[];
  readonly here?: { readonly ssh: string | SshFile } | undefined;
  readonly nb?: ServerPaths | undefined;
  readonly sb?: ServerPaths | undefined;
  readonly northd?: NorthdCommands | false | undefined;
  readonly layout?:
    | {
        readonly owner?: Owner | undefined;
        readonly hostFolder?: string | undefined;
        readonly fileMode?: string | undefined;
        readonly control?: "each" | "together" | undefined;
        readonly commandsAt?: "member" | "here" | undefined;
        readonly form?: "cluster" | "standalone" | undefined;
        readonly stopAll?: readonly Command[] | undefined;
        readonly startAll?: readonly Command[] | undefined;
        readonly freeze?: readonly Command[] | undefined;
        readonly thaw?: readonly Command[] | undefined;
        readonly clients?: readonly ClientReset[] | undefined;
        readonly northd?: boolean | undefined;
        readonly proof?: NetworkProof | undefined;
      }
    | undefined;
  readonly tls?:
    | {
        readonly ca?: string | undefined;
        readonly certificate?: string | undefined;
        readonly key?: string | undefined;
        readonly serverName?: string | undefined;
        readonly verifyHost?: boolean | undefined;
      }
    | undefined;
  readonly expected?:
    | {
        readonly members?: NumberOrEach | undefined;
        readonly addresses?: Readonly<Record<string, readonly string[]>> | undefined;
        readonly clusterIds?: Readonly<Record<string, string>> | undefined;
        readonly electionTimerMs?: NumberOrEach | undefined;
        readonly backupAgeHours?: number | undefined;
      }
    | undefined;
  readonly backups?: string | undefined;
  readonly offsite?: string | undefined;
  readonly retention?: { readonly days?: number | undefined; readonly sizeGiB?: number | undefined } | undefined;
  readonly identity?: string | undefined;
  readonly keeper?: KeeperLimits | undefined;
}
