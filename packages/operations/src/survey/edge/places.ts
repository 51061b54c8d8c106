/** Where actions and checks are carried out: the hosts of the members, their tools, and this machine. */
import type { TlsSource } from "@ovnha/client";
import { hostRunners, tlsOf } from "@ovnha/cluster/internal";
import { HERE, runnerAt, type Site } from "@ovnha/cluster/internal/core";
import { Host } from "@ovnha/backup/internal";
import { localRunner, type Runner } from "@ovnha/runner";
import { memberOf } from "../../plan/site.ts";
import { withAppctl } from "./appctl.ts";

/** One runner for each member, by its name, and optionally one for `here`. */
export type Runners = Readonly<Record<string, Runner>>;

export interface Places {
  readonly site: Site;
  /** A member's host, or this machine: its files and services. Throws ClusterError `INVALID_CONFIG` for an unknown name. */
  readonly host: (name: string) => Host;
  /** Where `ovs-appctl` and `ovsdb-client` reach the servers of a member: its pod or its host. */
  readonly tools: (name: string) => Host;
  readonly tls: TlsSource | undefined;
}

/** `runners` replace those of the site, as tests and embedding programs do. */
export function placesOf(site: Site, runners: Runners | undefined, signal: AbortSignal | undefined): Places {
  const known = runners === undefined ? hostRunners(site) : { [HERE]: localRunner(), ...runners };
  const hosts = new Map<string, Host>();
  const cached = (key: string, name: string, find: () => Runner): Host => {
    const host = hosts.get(key) ?? new Host(name, withAppctl(find()), signal);
    hosts.set(key, host);
    return host;
  };
  // The runners of the places where the tools of each member are, which may be a pod and not its host.
  const toolRunners = hostRunners({
    ...site,
    members: site.members.map((member) => ({ ...member, host: member.tools })),
  });
  const host = (name: string): Host => cached(`host ${name}`, name, () => runnerAt(known, name));
  return {
    site,
    host,
    tools: (name) => {
      const member = memberOf(site, name);
      const isHost = member === undefined || JSON.stringify(member.tools) === JSON.stringify(member.host);
      return runners !== undefined || isHost
        ? host(name)
        : cached(`tools ${name}`, name, () => runnerAt(toolRunners, name));
    },
    tls: tlsOf(site),
  };
}
