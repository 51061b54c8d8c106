/** `ovn-ha`, in terms of `ovnha`. */
import {
  byValue,
  type Call,
  consumed,
  fixed,
  type Flags,
  format,
  gone,
  inSiteFile,
  JSON_FLAG,
  type OldCommand,
  type OldProgram,
  option,
  refuse,
  remotes,
  renamed,
  seconds,
  TLS,
  unchanged,
} from "./rules.ts";

const MEMBERS = inSiteFile("the members");
const INIT = 'write a site file with "ovnha init --ssh USER@HOST" or "ovnha init --pod NAMESPACE/POD"';

const TARGETS: Flags = {
  ...TLS,
  ...unchanged("--db <name>"),
  "-m, --members <file>": renamed("--site"),
  "--nb <remotes>": consumed,
  "--sb <remotes>": consumed,
  "--namespace <name>": consumed,
  "--kube-context <name>": renamed("--context"),
  "--runner <kind>": byValue({ kubectl: [] }, INIT),
  "--layout <name>": byValue({ "kube-ovn": [] }, INIT),
  "--member <list>": MEMBERS,
  "--host <hosts>": MEMBERS,
  "--selector <labels>": inSiteFile('the "pod" key of each member'),
  "--container <name>": inSiteFile('the "pod" key of each member'),
  "--expect <n>": inSiteFile("expected.members"),
  "-t, --timeout <seconds>": fixed("5"),
};

const PLACES: Flags = {
  "--db-folder <path>": inSiteFile("nb.file and sb.file"),
  "--log-folder <path>": inSiteFile("nb.log and sb.log"),
  "--start-command <line>": inSiteFile("nb.start and sb.start"),
  "--stop-command <line>": inSiteFile("nb.stop and sb.stop"),
  "--restart-command <line>": inSiteFile("nb.restart and sb.restart"),
  "--history <file>": gone("leave it out, because ovnha saves its observations automatically"),
  "--files <file>": gone('leave it out, because "ovnha recover" reads the files of the members'),
  "--lost <member>": gone('run "ovnha recover", with --stopped MEMBER if that host is off and stays off'),
};

const SETTLE: Flags = { "--settle <seconds>": seconds };

/** Returns the options that name the members, unless a members file does. */
function cluster(call: Call): string[] {
  const { has, last } = call;
  const ways = [has("--members"), has("--runner"), has("--nb") || has("--sb")].filter(Boolean);
  if (ways.length > 1)
    refuse("this combination of options", "select the cluster with only one of --members, --runner, or --nb and --sb");
  if (has("--runner")) return option("--namespace", last("--namespace") ?? "kube-system");
  const lone = ["--layout", "--namespace", "--kube-context"].find(has);
  if (lone !== undefined) refuse(`${lone} without --runner kubectl`, INIT);
  if (has("--members")) return [];
  const { nb, sb } = remotes(call);
  return [...option("--nb", nb), ...option("--sb", sb)];
}

function observing(to: string, flags: Flags, operands = ""): OldCommand {
  return {
    to,
    operands,
    flags: { ...TARGETS, ...flags },
    begin: (call, words) => [...words, ...call.operands, ...cluster(call)],
  };
}

/** Returns `--dry-run` unless the old command would have acted. */
function consent({ has, canAsk }: Call, to: string): string[] {
  if (!has("--execute"))
    return has("--yes") ? refuse("--yes without --execute", "give both, or neither") : ["--dry-run"];
  // Otherwise ovnha could change a cluster that the old command did not know, or delete pods that it left to the operator.
  if (!has("--members")) refuse("--execute without --members", `add --members FILE, or run "ovnha ${to}"`);
  if (has("--yes")) return ["--yes"];
  return canAsk ? [] : refuse("--execute without a terminal", "add --yes to skip the confirmation");
}

function planning(
  to: string,
  operands: string,
  flags: Flags = {},
  arrange: (given: readonly string[]) => readonly string[] = (given) => given,
): OldCommand {
  return {
    to,
    operands,
    flags: {
      ...TARGETS,
      ...PLACES,
      ...JSON_FLAG,
      "--format <name>": format(),
      "--execute": consumed,
      "--yes": consumed,
      ...flags,
    },
    begin: (call, words) => {
      const named = cluster(call);
      if (!call.has("--members") && !call.has("--runner"))
        refuse("a plan without --members", `${INIT}, and run "ovnha ${to} --dry-run"`);
      return [...words, ...arrange(call.operands), ...named, ...consent(call, to)];
    },
    exits: () => ({ 1: 2, "0 warned": 1, "1 declined": 130, "3 stopped": 2, "3 taken-back": 2 }),
  };
}

/** `all` was the name of a schema, and now means both databases. */
function oneDatabase(given: readonly string[]): readonly string[] {
  return given[0] === "all" ? refuse('the database name "all"', "use nb or sb") : given;
}

/** @deprecated Use `ovnha`. */
export const OVN_HA: OldProgram = {
  to: "",
  exits: { 64: 3 },
  commands: {
    status: observing("status", JSON_FLAG),
    watch: observing("watch", { ...unchanged("--lines", "--json"), "-n, --interval <seconds>": seconds }),
    doctor: observing("doctor", {
      ...PLACES,
      ...unchanged("--history <file>", "--probe", "--content", "--json"),
      "--looks <n>": renamed("--samples"),
      "--interval <seconds>": fixed("1"),
    }),
    gate: observing("gate", { ...SETTLE, ...JSON_FLAG }, "[member]"),
    runbook: observing("runbook", { ...PLACES, ...JSON_FLAG, "--format <name>": format({ markdown: ["--markdown"] }) }),
    metrics: observing("metrics", {
      ...unchanged("--probe"),
      // Without a host, the old exporter listened on all addresses, and the new one only on the loopback address.
      "--listen <address>": (value, flag) => option(flag, value.startsWith(":") ? `0.0.0.0${value}` : value),
      "--exit-code": gone('use the exit code of "ovnha status", or the metric ovn_cluster_health'),
    }),
    "plan restart": planning("restart", "[members...]", SETTLE),
    "plan kick": planning("kick", "<database> <target>", {}, oneDatabase),
    "plan leave": planning("leave", "<database> <member>", {}, oneDatabase),
    "plan timer": planning("timer", "<database> <milliseconds>", {}, ([database = "", ms]) => [database, `${ms}ms`]),
    "plan recovery": planning(
      "recover",
      "<database>",
      {
        "--db <name>": gone("leave it out, because the <database> argument selects the database"),
        "--yes": gone(
          'review "ovnha recover --dry-run" first, because it may plan to restore a backup. Then run "ovnha recover --yes"',
        ),
      },
      ([database]) => option("--db", database),
    ),
  },
};
