/** The shape of a site file. `site.schema.json` is made from it. */
import { z } from "zod";
import { MEMBERS_MAX } from "./targets.ts";
import { KEEPER_RIGHTS } from "./keeper.ts";
import type { Command } from "./profile.ts";
import { PROFILES } from "./profiles.ts";
import { HERE } from "./site.ts";
import type { SiteFile } from "./site-file.ts";
import {
  absolute,
  argument,
  host,
  phrase,
  podName,
  prose,
  raftAddress,
  remote,
  retiredHost,
  sshTarget,
  text,
  timerFault,
  timerMs,
} from "./values.ts";

const values = z.record(text, argument);

const LINES =
  'must be a list of commands, each a list of arguments, such as [["systemctl", "stop", "ovn-ovsdb-server-nb"]]';
const commands: z.ZodType<Command[]> = z.array(
  z.tuple([prose], argument, LINES) as unknown as z.ZodType<Command>,
  LINES,
);
const command = z.tuple(
  [text],
  argument,
  'must be a list of arguments, such as ["ovn-appctl", "-t", "ovn-controller", "sb-cluster-state-reset"]',
) as unknown as z.ZodType<Command>;

const ssh = z.union([
  sshTarget.describe("[USER@]HOST[:PORT]"),
  z.strictObject({
    host: text.describe("a host name or IP address"),
    user: text.optional().describe("the login user. Default: from the ssh configuration"),
    port: z.number().int().min(1).max(65535).optional().describe("the SSH port. Default: from the ssh configuration"),
    identityFile: text.optional().describe("the SSH private key file"),
    options: values.optional().describe("options of ssh_config(5)"),
  }),
]);

const pod = z.union([
  podName.describe("[NAMESPACE/]POD[:CONTAINER]"),
  z.strictObject({
    pod: text.optional().describe("the pod name. Default: the pod that matches `selector` on the member's node"),
    selector: text.optional().describe("the label selector for the database pods. Default: from the profile"),
    node: text.optional().describe("the node of the pod. Default: the member's name"),
    namespace: text.optional().describe("the namespace of the pod"),
    container: text.optional().describe("the container that runs the database servers"),
    context: text.optional().describe("the kubeconfig context"),
    kubeconfig: text.optional().describe("the path of the kubeconfig"),
    kubectl: text.optional().describe("the kubectl binary. Default: kubectl"),
  }),
]);

const layout = {
  file: absolute.optional().describe("the database file"),
  companions: z
    .array(absolute)
    .optional()
    .describe("other files with the server's identity; they are moved with the database file"),
  control: absolute.optional().describe("the control socket"),
  socket: absolute.optional().describe("the Unix socket for clients"),
  pidFile: absolute.optional().describe("the server's PID file"),
  log: absolute.optional().describe("the log file of the server"),
  schema: absolute.optional().describe("the .ovsschema file"),
  toolPrefix: z.array(prose).optional().describe("arguments to put before ovs-appctl and ovsdb-client"),
  stop: commands.optional().describe("commands that stop the server and keep its supervisor from restarting it"),
  start: commands.optional().describe("commands that start the server"),
  restart: commands
    .optional()
    .describe("commands that restart the server. Default: `stop` and then `start`, if you set those"),
};

const server = z.union([
  remote.describe("where clients reach the server, such as tcp:10.0.0.1:6641"),
  z.strictObject({
    remote: remote.optional().describe("where clients reach the server, such as tcp:10.0.0.1:6641"),
    address: raftAddress.optional().describe("the Raft address, such as tcp:10.0.0.1:6643"),
    relay: z.boolean().optional().describe("true if the server is a relay, which has no database file and no vote"),
    ...layout,
  }),
  z.literal(false).describe("the member does not serve this database"),
]);

const other = z.union([
  remote,
  z
    .strictObject({
      remote: remote.optional().describe("where clients reach the server"),
      control: absolute.optional().describe("the control socket"),
      log: absolute.optional().describe("the log file of the server"),
      file: absolute.optional().describe("the database file"),
    })
    .refine(
      (given) => (given.remote ?? given.control) !== undefined,
      'does not say how to reach the server; add "remote" or "control"',
    ),
]);

const northd = z
  .union([
    z.strictObject({
      start: commands.describe("commands that start or resume ovn-northd"),
      stop: commands.describe("commands that stop or pause ovn-northd"),
    }),
    z.literal(false),
  ])
  .describe(
    "commands that start and stop ovn-northd on a member without affecting the databases, or false if there are none",
  );

const member = z.strictObject({
  name: text
    .refine((name) => name !== HERE, `must not be ${HERE}, which is reserved for this machine; choose another name`)
    .describe("the member's name in commands and output"),
  address: host
    .optional()
    .describe("a host name or IP address, used with the default ports for the client and Raft addresses"),
  ssh: ssh.optional().describe("how to reach the member's host: [USER@]HOST[:PORT], or an object"),
  sudo: z
    .boolean()
    .optional()
    .describe("whether to run commands on the member's host with sudo -n. Default: the top-level `sudo`"),
  pod: pod.optional().describe("how to reach the member's pod: [NAMESPACE/]POD[:CONTAINER], or an object"),
  nb: server
    .optional()
    .describe("the member's Northbound server: a client address, an object, or false if it has none"),
  sb: server
    .optional()
    .describe("the member's Southbound server: a client address, an object, or false if it has none"),
  northd: northd.optional(),
  databases: z.record(text, other).optional().describe("other databases, keyed by schema name"),
  values: values.optional().describe("values for {name} in the commands of this member"),
});

const numberOrEach = z.union([z.number().int().positive(), z.record(text, z.number().int().positive())]);

export const siteSchema: z.ZodType<SiteFile> = z.strictObject({
  profile: z
    .enum(PROFILES.map(({ name }) => name) as [string, ...string[]])
    .optional()
    .describe("the platform, which determines the default paths and commands. Default: debian"),
  values: values.optional().describe("values for {name} in commands, such as namespace"),
  sudo: z
    .boolean()
    .optional()
    .describe("whether to run every command on the members' hosts with sudo -n. Default: false"),
  members: z
    .array(member)
    .min(1, "is empty; add at least one member")
    .max(MEMBERS_MAX)
    .describe("the hosts or pods that run the servers"),
  here: z
    .strictObject({ ssh: ssh.describe("[USER@]HOST[:PORT], or an object") })
    .optional()
    .describe("where commands for all members run, such as kubectl scale. Default: this machine"),
  nb: z.strictObject(layout).optional().describe("paths and commands for all Northbound servers"),
  sb: z.strictObject(layout).optional().describe("paths and commands for all Southbound servers"),
  northd: northd.optional(),
  layout: z
    .strictObject({
      owner: z
        .strictObject({ user: text.describe("a user name or UID"), group: text.describe("a group name or GID") })
        .optional()
        .describe("the owner of a new database file, if there is no existing file to copy the owner from"),
      hostFolder: absolute.optional().describe("the database directory on the hosts"),
      fileMode: z
        .string()
        .regex(/^0?[0-7]{3}$/, "must be octal digits in quotes, such as '0640'")
        .optional()
        .describe("the mode of new database files, such as '0640'"),
      control: z
        .enum(["each", "together"])
        .optional()
        .describe("how servers are stopped and started: one at a time (each), or with stopAll and startAll (together)"),
      commandsAt: z.enum(["member", "here"]).optional().describe("where the stop and start commands of a member run"),
      form: z
        .enum(["cluster", "standalone"])
        .optional()
        .describe(
          "the file format that the start script expects; use standalone if the script creates a cluster from a standalone file",
        ),
      stopAll: commands.optional().describe("commands that stop the servers on all members"),
      startAll: commands.optional().describe("commands that start the servers on all members"),
      freeze: commands
        .optional()
        .describe("commands that stop the clients that write to the databases, before a rebuild"),
      thaw: commands.optional().describe("commands that start the clients that `freeze` stopped"),
      clients: z
        .array(
          z.strictObject({
            who: phrase.describe("the name of the client"),
            command: command.describe("the command that resets the client"),
            note: prose.describe("where and when an operator should run the command"),
            at: z
              .enum(["members", "here"])
              .optional()
              .describe("where ovnha can run the command during a recovery. Default: the command is only printed"),
          }),
        )
        .optional()
        .describe("commands that make clients accept a new cluster"),
      northd: z
        .boolean()
        .optional()
        .describe("set to false if ovn-northd does not run on the members, so that ovnha does not report it as down"),
      proof: z
        .strictObject({
          cni: z
            .union([
              z.strictObject({
                file: absolute.describe("the CNI configuration file on the host"),
                template: absolute.describe("the file in the member's pod to copy the CNI configuration from"),
              }),
              z.literal(false),
            ])
            .optional()
            .describe("how to restore the configuration if a member's CNI directory is empty"),
          pods: z.array(text).optional().describe("labels of pods that must be ready"),
          ping: z
            .union([command, z.literal(false)])
            .optional()
            .describe("a command that succeeds if a pod can reach its gateway"),
        })
        .optional()
        .describe("checks to run after the databases are recovered; false skips a check"),
    })
    .optional()
    .describe("overrides how the profile stops, starts and checks the whole site"),
  tls: z
    .strictObject({
      ca: absolute.optional().describe("the CA certificate file"),
      certificate: absolute.optional().describe("the client certificate file"),
      key: absolute.optional().describe("the client private key file"),
      serverName: text.optional().describe("the name in the servers' certificates. Default: the host of each address"),
      verifyHost: z
        .boolean()
        .optional()
        .describe(
          "whether to verify the name in server certificates. Default: verify, except for certificates from ovs-pki",
        ),
    })
    .optional()
    .describe("certificates and keys for ssl: addresses"),
  expected: z
    .strictObject({
      members: numberOrEach
        .optional()
        .describe("the number of members, or a number for each database: nb, sb or a schema's name"),
      addresses: z
        .record(text, z.array(raftAddress))
        .optional()
        .describe("the Raft addresses of the members, for each database: nb, sb or a schema's name"),
      clusterIds: z
        .record(text, z.guid("must be a full UUID; copy the Cluster ID in parentheses from cluster/status"))
        .optional()
        .describe("the expected cluster ID, for each database: nb, sb or a schema's name"),
      electionTimerMs: z
        .union([timerMs, z.record(text, timerMs)], { error: timerFault })
        .optional()
        .describe("the election timer, or one for each database: nb, sb or a schema's name"),
      backupAgeHours: z
        .number()
        .positive()
        .optional()
        .describe("the maximum age of the last backup before ovnha warns. Default: 26"),
    })
    .optional()
    .describe(
      "the expected state of the cluster; ovnha reports any difference. An omitted key with no default is not checked",
    ),
  backups: absolute.optional().describe("the backup directory"),
  offsite: z
    .string()
    .regex(/^s3:\/\/[\w.-]+(\/[^\s?#]*)?$/, "must have the form s3://BUCKET/PREFIX")
    .optional()
    .describe("the S3 bucket to which the backups are copied, as s3://BUCKET/PREFIX"),
  retention: z
    .strictObject({
      days: z.number().positive().optional().describe("history that is older than this is deleted. Default: no limit"),
      sizeGiB: z.number().positive().optional().describe("the size limit for each database. Default: 1"),
    })
    .optional()
    .describe("how much history the continuous backup keeps"),
  identity: absolute
    .optional()
    .describe(
      "the file in which `ovnha backup check-dirs` records a member's identity. Default: `/var/lib/ovnha/identity.json`",
    ),
  keeper: z
    .strictObject({
      may: z
        .array(z.enum(KEEPER_RIGHTS))
        .optional()
        .describe("the actions that the keeper is allowed to take. Default: none, so the keeper only proposes repairs"),
      retired: z.array(retiredHost).optional().describe("hosts that are permanently gone, such as 10.0.0.3"),
      evidenceSeconds: z
        .number()
        .int()
        .min(5)
        .optional()
        .describe("how long a problem must persist before the keeper acts. Default: 300"),
      actionsPerDay: z
        .number()
        .int()
        .min(1)
        .max(50)
        .optional()
        .describe("the maximum number of keeper actions in 24 hours. Default: 6"),
      restoreMaxAgeSeconds: z
        .number()
        .int()
        .min(60)
        .optional()
        .describe(
          "the keeper restores a continuous backup only if it was up to date within this time plus `evidenceSeconds`. Default: 3600",
        ),
      restoreMaxLostEntries: z
        .number()
        .int()
        .min(0)
        .optional()
        .describe(
          "how many committed Raft log entries of each database the keeper may knowingly lose in a restore, once it has read every disk. Default: 1000 with heal, and otherwise 0",
        ),
      webhook: z
        .url({ protocol: /^https?$/, error: "must be an http or https URL, such as https://alerts.example/ovn" })
        .optional()
        .describe("a URL that receives a JSON POST for each keeper decision"),
      alertmanager: z
        .url({ protocol: /^https?$/, error: "must be an http or https URL, such as http://alerts.example:9093" })
        .optional()
        .describe("the URL of an Alertmanager to notify when the quorum is lost or a repair needs manual action"),
    })
    .optional()
    .describe("settings for the keeper (`ovnha keep`), which makes automatic repairs"),
});
