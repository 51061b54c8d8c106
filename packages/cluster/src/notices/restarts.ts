/** What a restart, a reboot or a new pod would run into. `ovnha gate` and `ovnha backup check-dirs` make these judgements. */
import { advised, ovnha } from "../advice/advice.ts";
import { groupBy } from "../findings/group.ts";
import type { NoticeDefinition } from "./types.ts";

const storageVolatile: NoticeDefinition = {
  code: "storage-volatile",
  severity: "warning",
  title: "a database file would not survive a reboot or a new pod",
  explanation:
    "The file is in memory or in a container's writable layer, usually because a volume is missing or is mounted at another path. If that is true of all members, restarting them together erases the database.",
  ...advised([
    { text: "Do not reboot these hosts or delete their pods yet.", protects: "data" },
    { text: "Run {command} first, and keep the backup on another machine.", command: ovnha("backup take") },
    "Then move the directory to a persistent disk or volume together with its files, one member at a time.",
  ]),
  command: ["ovnha", "backup", "take"],
  check({ directories = [] }) {
    const volatile = directories.filter(({ volatileType }) => volatileType !== undefined);
    if (volatile.length === 0) return undefined;
    const members = [...new Set(volatile.map(({ member }) => member))];
    const places = new Set(volatile.map(({ path, volatileType }) => `${path} (${volatileType})`));
    return {
      text: `A reboot or a new pod would erase the database files of ${members.join(", ")}. They are not on a persistent file system: ${[...places].join(", ")}.`,
    };
  },
};

const directoryUnfit: NoticeDefinition = {
  code: "directory-unfit",
  severity: "info",
  title: "a member's directory does not pass the directory check",
  explanation:
    "`ovnha backup check-dirs` warns about the directory's owner, mode, free space, file system or content, or would refuse the next start because the member's saved identity is outdated. The severity rises to warning if the file system of a database is read-only.",
  remedy: "Run the directory check for the member, and follow its remedies.",
  command: ["ovnha", "backup", "check-dirs", "--no-remember", "MEMBER"],
  check({ directories = [] }) {
    const warnings = directories.flatMap(({ member, path, warnings }) =>
      warnings.map((warning) => ({ ...warning, member, path })),
    );
    if (warnings[0] === undefined) return undefined;
    // The members are usually set up alike, so one example of each problem is enough.
    const kinds = [...groupBy(warnings, ({ code, path }) => `${code} ${path}`).values()];
    const sentences = kinds.map(([first, ...others]) => {
      const alike = [...new Set(others.map(({ member }) => member))].filter((name) => name !== first.member);
      return `On ${first.member}, ${first.message}${alike.length === 0 ? "" : ` (likewise on ${alike.join(", ")})`}.`;
    });
    return {
      text: sentences.join(" "),
      severity: directories.some(({ blocksWrites }) => blocksWrites) ? "warning" : "info",
      command: ["ovnha", "backup", "check-dirs", "--no-remember", warnings[0].member],
    };
  },
};

const restartUnsafe: NoticeDefinition = {
  code: "restart-unsafe",
  severity: "info",
  title: "the databases work, but the gate would not allow a restart",
  explanation:
    "`ovnha gate` stays shut because of the members' versions, pods or recent exits, or because the site file does not list exactly the cluster's members and their servers. The severity rises to warning if a new pod would start without its database file.",
  remedy: "Resolve this before you restart any member. Then check that the gate is open.",
  command: ["ovnha", "gate"],
  check: ({ restartObstacles = [] }) =>
    restartObstacles.length === 0
      ? undefined
      : {
          text: `The gate would not allow a restart. ${restartObstacles.map(({ text }) => `${text}.`).join(" ")}`,
          severity: restartObstacles.some(({ losesData }) => losesData) ? "warning" : "info",
        },
};

export const RESTART_NOTICES: readonly NoticeDefinition[] = [storageVolatile, directoryUnfit, restartUnsafe];
