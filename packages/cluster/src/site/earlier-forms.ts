/**
 * Translates the two files that described a cluster before the site file: the members file and `cluster.json`. Keys that have
 * not changed are passed on, so the schema of the site file checks them and refuses unknown ones.
 */
import { z } from "zod";
import { defined } from "./runner-spec.ts";

const text = z.string().min(1);
const object = z.looseObject({});

const access = z.union([
  text.transform((remote) => ({ remote })),
  z.looseObject({ remote: z.union([text, z.array(text).min(1)]).optional() }),
]);
const server = access.transform(({ remote, ...rest }, context) => {
  const [first, ...others] = [remote ?? []].flat();
  if (others.length > 0)
    context.addIssue({ code: "custom", path: ["remote"], message: "has several addresses; keep one of them" });
  return defined({ ...rest, remote: first });
});

const listedMember = z.looseObject({
  nb: server.optional(),
  sb: server.optional(),
  databases: z.record(text, server).optional(),
  runner: z
    .union(
      [z.literal("local"), z.strictObject({ ssh: object }), z.strictObject({ kubectl: object })],
      "must be local, { ssh: { host: … } } or { kubectl: { pod: … } }",
    )
    .optional(),
  appctl: z
    .array(text)
    .refine(
      (words) => /^ov[sn]-appctl$/.test(words.at(-1) ?? ""),
      "must end with ovs-appctl; remove this key, and put the arguments that precede ovs-appctl in nb.toolPrefix and sb.toolPrefix",
    )
    .optional(),
});

const LAYOUTS = ["plain", "microovn", "kube-ovn", "ovn-kubernetes", "openshift"] as const;

/** Where the pods of every layout with pods have the files of a server. */
function pathsInPod(key: string): object {
  return {
    control: `/var/run/ovn/ovn${key}_db.ctl`,
    log: `/var/log/ovn/ovsdb-server-${key}.log`,
    file: `/etc/ovn/ovn${key}_db.db`,
  };
}

const membersFile = z
  .looseObject({ layout: z.enum(LAYOUTS).optional(), members: z.array(listedMember) })
  .transform(({ layout, members, ...rest }, context) => {
    const isInPod = ({ runner }: (typeof members)[number]): boolean =>
      typeof runner === "object" && "kubectl" in runner;
    const hasPods = layout !== undefined && layout !== "plain" && layout !== "microovn";
    // The profile ovn-kubernetes has other paths. And a profile with pods would look for a pod that the file does not name.
    const hasProfile = hasPods ? layout === "kube-ovn" && members.every(isInPod) : layout === "microovn";
    const translated = members.map((member, index) => {
      const { nb, sb, runner, appctl = [], ...same } = member;
      // Other databases take their prefix from the Northbound server, which this member does not have.
      if (appctl.length > 1 && nb === undefined && same.databases !== undefined)
        context.addIssue({
          code: "custom",
          path: ["members", index, "appctl"],
          message:
            'does not apply to the entries under "databases"; remove this key, and put the arguments that precede ovs-appctl in the top-level nb.toolPrefix',
        });
      const hasBoth = layout !== undefined && nb === undefined && sb === undefined && same.databases === undefined;
      const serverOf = (key: string, given: object | undefined): object | false =>
        (given !== undefined || hasBoth) && {
          ...(hasPods && !hasProfile && pathsInPod(key)),
          // The services of the default profile do not exist in a pod.
          ...((hasPods || isInPod(member)) && !hasProfile && { stop: [], start: [] }),
          ...(appctl.length > 0 && { toolPrefix: appctl.slice(0, -1) }),
          ...given,
        };
      const way = typeof runner !== "object" ? {} : "ssh" in runner ? runner : { pod: runner.kubectl };
      return { ...same, ...way, nb: serverOf("nb", nb), sb: serverOf("sb", sb) };
    });
    return { ...(hasProfile && { profile: layout }), ...rest, members: translated };
  });

const runner = z.looseObject({ kind: z.enum(["local", "ssh", "kubectl"]) }).transform(({ kind, ...options }) => {
  if (kind === "local") return options;
  return kind === "ssh" ? { ssh: options } : { pod: options };
});

const paths = object.transform(({ controlSocket, clientSocket, logFile, ...same }) =>
  defined({ ...same, control: controlSocket, socket: clientSocket, log: logFile }),
);
const perDatabase = <T extends z.ZodType>(of: T) => z.strictObject({ nb: of.optional(), sb: of.optional() }).optional();

const LOOPBACK = /^(tcp|ssl):(127\.|localhost:|\[::1\])/;

const describedMember = z
  .looseObject({
    runner,
    addresses: perDatabase(text),
    remotes: perDatabase(text),
    // A server is now asked in both ways: through its member first, and then from here.
    askedAt: z.enum(["member", "here"]).optional(),
    databases: perDatabase(paths),
  })
  .transform(({ runner: way, addresses, remotes, askedAt, databases, ...same }, context) => {
    const serverOf = (key: "nb" | "sb"): object => {
      const remote = remotes?.[key];
      if (askedAt !== "here" && ("ssh" in way || "pod" in way) && LOOPBACK.test(remote ?? ""))
        context.addIssue({
          code: "custom",
          path: ["remotes", key],
          message:
            "would be treated as a server on this machine; use an address that is reachable from this machine, or remove the key",
        });
      return defined({ ...databases?.[key], address: addresses?.[key], remote });
    };
    return { ...same, ...way, nb: serverOf("nb"), sb: serverOf("sb") };
  });

const TLS_KEYS = new Map([
  ["--private-key", "key"],
  ["-p", "key"],
  ["--certificate", "certificate"],
  ["-c", "certificate"],
  ["--ca-cert", "ca"],
  ["-C", "ca"],
]);

/** The options of ovsdb-client as `tls`. That program does not compare the name in a certificate with the host. */
const clientArgs = z.array(z.string()).transform((given, context) => {
  const words = given.flatMap((word) => /^(--[^=]+)=(.*)$/.exec(word)?.slice(1) ?? [word]);
  const tls: Record<string, unknown> = { verifyHost: false };
  for (let at = 0; at < words.length; at += 2) {
    const [key, path] = [TLS_KEYS.get(words[at] ?? ""), words[at + 1]];
    if (key !== undefined && path !== undefined) tls[key] = path;
    else {
      const message = `has the unsupported argument ${words[at]}; use only --private-key, --certificate and --ca-cert, each with a file`;
      context.addIssue({ code: "custom", message });
      break;
    }
  }
  return words.length === 0 ? undefined : tls;
});

const description = z
  .looseObject({
    clientArgs: clientArgs.optional(),
    here: runner.refine((way) => !("pod" in way), "cannot be a pod; use ssh, or run ovnha in that pod").optional(),
    databases: perDatabase(paths),
    layout: object.optional(),
    members: z.array(describedMember),
  })
  .transform(({ clientArgs: tls, here = {}, databases, layout: { identity, ...layout } = {}, ...same }) => ({
    ...same,
    ...databases,
    ...defined({ tls, identity, here: Object.keys(here).length === 0 ? undefined : here }),
    layout,
  }));

const MARKS = {
  description: z.object({ runner: z.object({ kind: z.string() }) }),
  member: z.union([
    z.object({ runner: z.union([z.string(), object]) }),
    z.object({ appctl: z.array(z.unknown()) }),
    z.object({ nb: z.object({ remote: z.array(z.unknown()) }) }),
    z.object({ sb: z.object({ remote: z.array(z.unknown()) }) }),
  ]),
  file: z.object({ layout: z.unknown().optional(), members: z.array(z.unknown()) }),
};

/** Returns the schema that translates a file, if it has a key that only an earlier form has. */
export function earlierForm(content: unknown): z.ZodType | undefined {
  const { layout, members = [] } = MARKS.file.safeParse(content).data ?? {};
  const has = (mark: z.ZodType): boolean => members.some((member) => mark.safeParse(member).success);
  if (has(MARKS.description)) return description;
  return typeof layout === "string" || has(MARKS.member) ? membersFile : undefined;
}
