/** The warning for a rebuild or restore that has stopped while the database files were set aside. */
import type { Site } from "@ovnha/cluster/core";
import type { Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";

/** Warns about deployment tools, which treat a host without a database file as a new installation. */
export function printDeploymentWarning(terminal: Terminal, { profile }: Site): void {
  if (profile.pods !== undefined) return;
  print(
    terminal,
    "Until the cluster is back, do not run a deployment tool such as OpenStack-Ansible. " +
      "It can delete the old database files and bootstrap an empty cluster.\n",
  );
}
