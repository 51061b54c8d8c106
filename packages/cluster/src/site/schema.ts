/** The shape of a site file. `site.schema.json` is made from it. */
import { z } from "zod";
import { MEMBERS_MAX } from "../observe/members.ts";
import { KEEPER_RIGHTS } from "./keeper.ts";
import type { Command } from "./profile.ts";
import { PROFILES } from "./profiles.ts";
import { HERE } from "./site.ts";
import type { SiteFile } from "./site-file.ts";

const text = z.string().min(1);
const absolute = z.string().refine((path) => path.startsWith("/") && !path.includes("\0"), "must be an absolute path");
const values = z.record(text, z.string());

const LINES = 'must be a list of commands, each a list of arguments, such as [["systemctl", "stop", "ovn-central"]]';
const commands: z.ZodType<Command[]> = z.array(
  z.tuple([z.string()], z.string(), LINES) as unknown as z.ZodType<Command>,
  LINES,
);
const command = z.tuple([text], z.string(), "must be a list of arguments") as unknown as z.ZodType<Command>;

const ssh = z.union([
  text.describe("[USER@]HOST[:PORT]"),
  z.strictObject({
    host: text,
    user: text.optional(),
    port: z.number().int().min(1).max(65535).optional(),
    identityFile: text.optional(),
    options: values.optional().describe("of ssh_config(5)"),
  }),
]);

const pod = z.union([
  text.describe("[NAMESPACE/]POD[:CONTAINER]"),
  z.strictObject({
    pod: text.optional().describe("Default: the pod with the labels of `selector` on the node with the member's name"),
    selector: text.optional(),
    node: text.optional(),
    namespace: text.optional(),
    container: text.optional(),
    context: text.optional(),
    kubeconfig: text.optional(),
    kubectl: text.optional(),
  }),
]);

const layout = {
  file: absolute.optional(),
  companions: z.array(absolute).optional(),
  control: absolute.optional().describe("the control socket"),
  socket: absolute.optional().describe("the Unix socket for clients"),
  pidFile: absolute.optional(),
  log: absolute.optional(),
  schema: absolute.optional(),
  toolPrefix: z.array(text).optional().describe("put before ovs-appctl and ovsdb-client"),
  stop: commands.optional(),
  start: commands.optional(),
  restart: commands.optional(),
};

const server = z.union([
  text.describe("where clients reach the server, such as tcp:10.0.0.1:6641"),
  z.strictObject({
    remote: text.optional(),
    address: text.optional().describe("the Raft address, such as tcp:10.0.0.1:6643"),
    ...layout,
  }),
  z.literal(false).describe("the member does not serve this database"),
]);

const other = z.union([
  text,
  z.strictObject({
    remote: text.optional(),
    control: absolute.optional(),
    log: absolute.optional(),
    file: absolute.optional(),
  }),
]);

const northd = z
  .union([z.strictObject({ start: commands, stop: commands }), z.literal(false)])
  .describe("commands that start and stop ovn-northd on a member, and no database; false: there are none");

const member = z.strictObject({
  name: text.refine((name) => name !== HERE, `must not be ${HERE}, which is this machine`),
  address: text
    .optional()
    .describe("a host name or IP address; gives the remotes and Raft addresses with the usual ports"),
  ssh: ssh.optional(),
  sudo: z.boolean().optional().describe("Default: the value for the site"),
  pod: pod.optional(),
  nb: server.optional(),
  sb: server.optional(),
  northd: northd.optional(),
  databases: z.record(text, other).optional().describe("other databases, by the names of their schemas"),
  values: values.optional(),
});

const numberOrEach = z.union([z.number().int().positive(), z.record(text, z.number().int().positive())]);

export const siteSchema: z.ZodType<SiteFile> = z.strictObject({
  profile: z.enum(PROFILES.map(({ name }) => name) as [string, ...string[]]).optional(),
  values: values.optional().describe("for the commands of the profile, such as namespace"),
  sudo: z.boolean().optional().describe("runs every command on the hosts of the members with sudo -n. Default: false"),
  members: z.array(member).min(1, "names no member; name at least one").max(MEMBERS_MAX),
  here: z
    .strictObject({ ssh })
    .optional()
    .describe("where commands for all members run, such as kubectl scale. Default: this machine"),
  nb: z.strictObject(layout).optional().describe("paths and commands of all northbound servers"),
  sb: z.strictObject(layout).optional(),
  northd: northd.optional(),
  layout: z
    .strictObject({
      owner: z.strictObject({ user: text, group: text }).optional(),
      hostFolder: absolute.optional().describe("the folder of the database files on the hosts"),
      fileMode: z
        .string()
        .regex(/^0?[0-7]{3}$/, "must be octal digits in quotes, such as '0640'")
        .optional(),
      control: z.enum(["each", "together"]).optional(),
      commandsAt: z.enum(["member", "here"]).optional(),
      form: z.enum(["cluster", "standalone"]).optional(),
      stopAll: commands.optional(),
      startAll: commands.optional(),
      freeze: commands.optional(),
      thaw: commands.optional(),
      clients: z
        .array(
          z.strictObject({
            who: text,
            command,
            note: text.describe("where and when an operator runs it"),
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
          cni: z.union([z.strictObject({ file: absolute, template: absolute }), z.literal(false)]).optional(),
          pods: z.array(text).optional().describe("labels of pods that must be ready"),
          ping: z.union([command, z.literal(false)]).optional(),
        })
        .optional()
        .describe("what a recovery checks after the databases; false leaves a part out"),
    })
    .optional(),
  tls: z
    .strictObject({
      ca: absolute.optional(),
      certificate: absolute.optional(),
      key: absolute.optional(),
      serverName: text.optional(),
      verifyHost: z.boolean().optional(),
    })
    .optional(),
  expected: z
    .strictObject({
      members: numberOrEach.optional(),
      addresses: z.record(text, z.array(text)).optional(),
      clusterIds: z.record(text, z.string().uuid()).optional(),
      electionTimerMs: numberOrEach.optional(),
      backupAgeHours: z.number().positive().optional().describe("an older last backup is reported. Default: 26"),
    })
    .optional(),
  backups: absolute.optional(),
  identity: absolute.optional(),
  keeper: z
    .strictObject({
      may: z.array(z.enum(KEEPER_RIGHTS)).optional().describe("Default: nothing, so the keeper only proposes"),
      retired: z.array(text).optional().describe("hosts that are gone for good, such as 10.0.0.3"),
      evidenceSeconds: z.number().int().min(5).optional().describe("how long a need must last. Default: 300"),
      actionsPerDay: z.number().int().min(1).max(50).optional().describe("Default: 6"),
      webhook: z.url({ protocol: /^https?$/, error: "must be an http or https URL" }).optional(),
    })
    .optional()
    .describe("the limits of ovnha keep"),
});
