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
    user: text.optional().describe("the login user. Default: that of ssh"),
    port: z.number().int().min(1).max(65535).optional().describe("the port of sshd. Default: that of ssh"),
    identityFile: text.optional().describe("the private key"),
    options: values.optional().describe("options of ssh_config(5)"),
  }),
]);

const pod = z.union([
  podName.describe("[NAMESPACE/]POD[:CONTAINER]"),
  z.strictObject({
    pod: text
      .optional()
      .describe(
        "the name of the pod. Default: the pod with the labels of `selector` on the node with the member's name",
      ),
    selector: text.optional().describe("the labels of the pods. Default: those of the profile"),
    node: text.optional().describe("the node of the pod. Default: the member's name"),
    namespace: text.optional().describe("the namespace of the pod"),
    container: text.optional().describe("the container of the servers"),
    context: text.optional().describe("the context of the kubeconfig"),
    kubeconfig: text.optional().describe("the path of the kubeconfig"),
    kubectl: text.optional().describe("the program to run. Default: kubectl"),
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
  pidFile: absolute.optional().describe("the file with the process id of the server"),
  log: absolute.optional().describe("the log file of the server"),
  schema: absolute.optional().describe("the .ovsschema file"),
  toolPrefix: z.array(prose).optional().describe("arguments to put before ovs-appctl and ovsdb-client"),
  stop: commands.optional().describe("stops the server, and keeps its supervisor from starting it again"),
  start: commands.optional().describe("starts the server"),
  restart: commands.optional().describe("restarts the server. Default: stop, then start, if you give those"),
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
      "has no way to its server; add remote or control",
    ),
]);

const northd = z
  .union([
    z.strictObject({
      start: commands.describe("starts or resumes ovn-northd"),
      stop: commands.describe("stops or pauses ovn-northd"),
    }),
    z.literal(false),
  ])
  .describe("commands that start and stop ovn-northd on a member, and no database; false: there are none");

const member = z.strictObject({
  name: text
    .refine((name) => name !== HERE, `must not be ${HERE}, which is this machine; choose another name`)
    .describe("the name in commands and output"),
  address: host
    .optional()
    .describe("a host name or IP address; gives the remotes and Raft addresses with the usual ports"),
  ssh: ssh.optional().describe("how to reach its host: [USER@]HOST[:PORT], or an object"),
  sudo: z.boolean().optional().describe("runs commands on its host with sudo -n. Default: the value for the site"),
  pod: pod.optional().describe("how to reach its pod: [NAMESPACE/]POD[:CONTAINER], or an object"),
  nb: server.optional().describe("its Northbound server: a client address, an object, or false if it has none"),
  sb: server.optional().describe("its Southbound server: a client address, an object, or false if it has none"),
  northd: northd.optional(),
  databases: z.record(text, other).optional().describe("other databases, by the names of their schemas"),
  values: values.optional().describe("values for {name} in the commands of this member"),
});

const numberOrEach = z.union([z.number().int().positive(), z.record(text, z.number().int().positive())]);

export const siteSchema: z.ZodType<SiteFile> = z.strictObject({
  profile: z
    .enum(PROFILES.map(({ name }) => name) as [string, ...string[]])
    .optional()
    .describe("the platform, which gives the default paths and commands. Default: debian"),
  values: values.optional().describe("values for {name} in commands, such as namespace"),
  sudo: z.boolean().optional().describe("runs every command on the hosts of the members with sudo -n. Default: false"),
  members: z
    .array(member)
    .min(1, "names no member; name at least one")
    .max(MEMBERS_MAX)
    .describe("the hosts or pods that run the servers"),
  here: z
    .strictObject({ ssh: ssh.describe("[USER@]HOST[:PORT], or an object") })
    .optional()
    .describe("where commands for all members run, such as kubectl scale. Default: this machine"),
  nb: z.strictObject(layout).optional().describe("paths and commands of all northbound servers"),
  sb: z.strictObject(layout).optional().describe("paths and commands of all southbound servers"),
  northd: northd.optional(),
  layout: z
    .strictObject({
      owner: z
        .strictObject({ user: text.describe("a name or a number"), group: text.describe("a name or a number") })
        .optional()
        .describe("the owner of new database files, if there is no old one"),
      hostFolder: absolute.optional().describe("the folder of the database files on the hosts"),
      fileMode: z
        .string()
        .regex(/^0?[0-7]{3}$/, "must be octal digits in quotes, such as '0640'")
        .optional()
        .describe("the mode of new database files, such as '0640'"),
      control: z
        .enum(["each", "together"])
        .optional()
        .describe("each: servers are stopped one by one; together: with stopAll and startAll"),
      commandsAt: z.enum(["member", "here"]).optional().describe("where the stop and start commands of a member run"),
      form: z
        .enum(["cluster", "standalone"])
        .optional()
        .describe("standalone: the start script creates a cluster from a standalone file"),
      stopAll: commands.optional().describe("stops the servers of all members"),
      startAll: commands.optional().describe("starts the servers of all members"),
      freeze: commands.optional().describe("stops the programs that write to the databases, before a rebuild"),
      thaw: commands.optional().describe("starts those programs again"),
      clients: z
        .array(
          z.strictObject({
            who: phrase.describe("the name of the client"),
            command: command.describe("resets the client"),
            note: prose.describe("where and when an operator runs it"),
            at: z
              .enum(["members", "here"])
              .optional()
              .describe("where a recovery can run it. Default: it is only printed"),
          }),
        )
        .optional()
        .describe("commands that make clients accept a new cluster"),
      northd: z.boolean().optional().describe("false: ovn-northd does not run on the members, so it is not missed"),
      proof: z
        .strictObject({
          cni: z
            .union([
              z.strictObject({
                file: absolute.describe("the CNI file on the host"),
                template: absolute.describe("the file in the member's pod that is copied"),
              }),
              z.literal(false),
            ])
            .optional()
            .describe("refills an empty CNI folder on the members"),
          pods: z.array(text).optional().describe("labels of pods that must be ready"),
          ping: z
            .union([command, z.literal(false)])
            .optional()
            .describe("succeeds if a pod reaches its gateway"),
        })
        .optional()
        .describe("what a recovery checks after the databases; false leaves a part out"),
    })
    .optional()
    .describe("overrides how the profile stops, starts and checks the whole site"),
  tls: z
    .strictObject({
      ca: absolute.optional().describe("the certificate of the authority"),
      certificate: absolute.optional().describe("the certificate of the client"),
      key: absolute.optional().describe("the private key of the client"),
      serverName: text.optional().describe("the name in the servers' certificates. Default: the host of each address"),
      verifyHost: z
        .boolean()
        .optional()
        .describe(
          "false accepts any name; true checks it always. Default: it is checked, except in certificates of ovs-pki",
        ),
    })
    .optional()
    .describe("keys for ssl: addresses"),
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
        .record(text, z.guid("must be a whole UUID; copy the Cluster ID in parentheses from cluster/status"))
        .optional()
        .describe("the id of the real cluster, for each database: nb, sb or a schema's name"),
      electionTimerMs: z
        .union([timerMs, z.record(text, timerMs)], { error: timerFault })
        .optional()
        .describe("the election timer, or one for each database: nb, sb or a schema's name"),
      backupAgeHours: z.number().positive().optional().describe("an older last backup is reported. Default: 26"),
    })
    .optional()
    .describe("differences from these values are reported; a key that is left out is not checked"),
  backups: absolute.optional().describe("the folder of the backups"),
  identity: absolute.optional().describe("the file in which backup check-dirs remembers the identity of a member"),
  keeper: z
    .strictObject({
      may: z
        .array(z.enum(KEEPER_RIGHTS))
        .optional()
        .describe("the repairs that it may make. Default: none, so the keeper only proposes"),
      retired: z.array(retiredHost).optional().describe("hosts that are gone for good, such as 10.0.0.3"),
      evidenceSeconds: z.number().int().min(5).optional().describe("how long a need must last. Default: 300"),
      actionsPerDay: z.number().int().min(1).max(50).optional().describe("the most actions in 24 hours. Default: 6"),
      restoreMaxAgeSeconds: z
        .number()
        .int()
        .min(60)
        .optional()
        .describe(
          "how long ago the continuous backup may have ended for the action restore, plus evidenceSeconds. Default: 3600",
        ),
      webhook: z
        .url({ protocol: /^https?$/, error: "must be an http or https URL, such as https://alerts.example/ovn" })
        .optional()
        .describe("receives a POST with JSON for each decision"),
      alertmanager: z
        .url({ protocol: /^https?$/, error: "must be an http or https URL, such as http://alerts.example:9093" })
        .optional()
        .describe("an Alertmanager, which is told of a lost quorum and of a keeper that needs a person"),
    })
    .optional()
    .describe("the limits of ovnha keep"),
});
