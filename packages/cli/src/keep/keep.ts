/** `ovnha keep`: watches the cluster, proposes repairs, and carries out those that the site file allows. */
import { setTimeout as pause } from "node:timers/promises";
import type { Site } from "@ovnha/cluster";
import { databasesOf } from "@ovnha/cluster/internal/core";
import { checkProtection, Keeper } from "@ovnha/operations";
import type { Command } from "commander";
import { memoryOf } from "../site/memory.ts";
import type { CommandContext } from "../command.ts";
import type { KubernetesFlags } from "../site/kubernetes.ts";
import { resolveSite } from "../site/site.ts";
import { siteSourceOf } from "../site/source.ts";
import { option, time } from "../terminal/arguments.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { VERSION } from "../version.ts";
import { KeeperLog } from "./log.ts";
import { ProtectionWatch } from "./protection.ts";

type Flags = KubernetesFlags & { readonly site?: string; readonly interval: number; readonly json?: boolean };

const INVALID_FILE = "its site file cannot be used, so it makes no repairs";

const HELP = `
The keeper only proposes repairs, unless the site file allows them:
  keeper: { may: [heal] }
"heal" is every repair that discards nothing, such as restoring wiped members.
Add "contain" to let it discard a small cluster that they have bootstrapped.
When a member is wiped or the quorum is lost, it saves an emergency backup.`;

const INTERVAL_MS = { least: 100, most: 30_000 };

export function define(command: Command, { terminal, end }: CommandContext): void {
  command
    .option("--site <file>", "the site file, reloaded before each check")
    .addOption(option("--interval <time>", "time between checks", time, "10s"))
    .option("--json", "print one JSON object per event")
    .addHelpText("after", HELP)
    .action(async (flags: Flags) => {
      if (flags.interval < INTERVAL_MS.least || flags.interval > INTERVAL_MS.most)
        throw new UsageError("--interval must be from 100ms to 30s");
      const site = await resolveSite(flags, terminal);
      if (site.path === undefined || databasesOf(site).length === 0)
        throw new UsageError(
          "the keeper needs a site file that lists the OVN database members. Create one with: ovnha init",
        );
      await keep(site, flags, terminal);
      end(EXIT.good);
    });
}

async function keep(first: Site, flags: Flags, terminal: Terminal): Promise<void> {
  const { signal } = terminal;
  let site = first;
  const memory = memoryOf(site, terminal);
  let saved = await memory.lastDecision();
  const log = new KeeperLog(flags, terminal, saved?.failedDeliveries);
  const source = siteSourceOf(first, flags, terminal, (problem) => {
    if (problem.source === "kubernetes") log.event({ event: "warning", text: problem.text }, site);
  });
  let isIdle = true;
  let fileProblem: string | undefined;
  let podRejection: string | undefined;
  const protection = new ProtectionWatch(saved?.lostProtection ?? [], performance.now());
  const save = async (decision: NonNullable<typeof saved>): Promise<void> => {
    const setAside = await keeper.setAsideWrites();
    log.setAside(setAside);
    const { failedDeliveries } = log;
    saved = {
      ...decision,
      setAside,
      podRejection,
      failedDeliveries,
      lostProtection: protection.lost,
      version: VERSION,
    };
    await memory
      .recordDecision(saved)
      .catch((error: Error) =>
        log.error(`cannot save the keeper's state: ${error.message}. Set XDG_STATE_HOME to a writable directory`),
      );
  };
  const watchProtection = async (): Promise<void> => {
    try {
      const changes = await protection.poll(performance.now(), () =>
        checkProtection(site, { memory, quick: true, signal }),
      );
      for (const change of changes) log.protection(change);
    } catch (error) {
      if (!signal.aborted) log.error(`cannot check the protection: ${(error as Error).message}`);
    }
  };
  const keeper: Keeper = new Keeper({
    workFolder: memory.folder,
    stateFolder: memory.folder,
    signal,
    onDecision: async (decision, budget) => {
      const { state, text, dueMs, obstacle } = decision;
      isIdle = state === "idle";
      log.decision(decision, site);
      // The exporter and `protect --check` must not take a keeper that makes no repairs for a working one.
      const shown =
        fileProblem === undefined
          ? { state, text, dueMs, obstacle }
          : ({ state: "needs-person", text: INVALID_FILE } as const);
      await save({ atMs: Date.now(), ...shown, ...budget });
    },
    onEvent: (event) => {
      log.event(event, site);
      void log.flush(site);
    },
    onQuorum: (database, hasQuorum) => log.quorum(database, hasQuorum),
    onWipe: (database, members) => {
      log.wipe(database, members);
      void log.flush(site);
    },
    onNotices: (notices) => {
      log.notices(notices);
      protection.notices(notices);
      podRejection = notices.find(({ code }) => code === "pods-rejected")?.text;
    },
    onProgress: (progress) => {
      if (progress.type === "step") log.line("step", progress.step.title, { step: progress.step.id });
    },
  });
  let rights: string | undefined;
  while (!signal.aborted) {
    try {
      const before = site;
      site = await source.read(isIdle ? "healthy" : "unhealthy");
      if (membersOf(site) !== membersOf(before)) log.line("members", membersOf(site));
      fileProblem = source.problem?.source === "file" ? source.problem.text : undefined;
      log.siteFile(fileProblem);
      // The failed edit may have been meant to withdraw an action. Alerts and emergency backups need no permission.
      if (fileProblem !== undefined) site = { ...site, keeper: { ...site.keeper, may: [] } };
      else if (rights !== rightsOf(site)) log.line("limits", rightsOf(site));
      rights = rightsOf(site);
      const result = await keeper.round(site);
      // An action moves the files that were set aside, and there may be no next round.
      if (result !== undefined && saved !== undefined) await save(saved);
      // The check must not delay a round. During an outage, it would only repeat the keeper's alerts.
      if (isIdle) void watchProtection();
    } catch (error) {
      isIdle = false;
      if (!signal.aborted) log.error((error as Error).message);
    }
    void log.flush(site);
    await pause(keeper.pauseMs(flags.interval), undefined, { signal }).catch(() => {});
  }
  // A keeper that has ended no longer sees a repair, so its last request for one must not outlive it.
  const ending = saved?.state === "idle" ? {} : ({ state: "waiting", text: "the keeper has exited" } as const);
  if (saved !== undefined) await save({ ...saved, ...ending, hasExited: true });
  await log.flush(site);
}

function membersOf({ members }: Site): string {
  return members.map(({ name }) => name).join(", ");
}

function rightsOf({ keeper }: Site): string {
  const { may = [] } = keeper ?? {};
  return may.length === 0
    ? "the keeper only proposes repairs, because keeper.may allows no actions"
    : `allowed actions: ${may.join(", ")}`;
}
