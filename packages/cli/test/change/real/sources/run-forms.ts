/** Turns groups of forms into tests, in which only the real servers judge the result. */
import { readFileSync } from "node:fs";
import { waitFor } from "@ovnha/testkit";
import { commitWrite, errorsIn, rowsOf } from "@ovnha/testkit/judge";
import { afterAll, beforeAll, describe, type ExpectStatic, test } from "vitest";
import type { Form, Group } from "./form.ts";
import { type History, makeHistory } from "./history.ts";
import { emptySite, type Offsite, type Site } from "./site.ts";

const COMMAND_MS = 240_000;

/** Defines a test for each form. The forms of a group share its members, so they run one after another. */
export function describeGroup(group: Group, offsite?: () => Offsite): void {
  describe.concurrent(group.name, () => {
    let site: Site;
    let history: History;
    beforeAll(async () => {
      site = await emptySite(offsite?.());
      history = await makeHistory(site, group);
    });
    afterAll(() => site?.[Symbol.asyncDispose]());
    for (const form of group.forms)
      test(form.name, { concurrent: false }, ({ expect }) => runForm(site, history, form, expect));
  });
}

async function runForm(site: Site, history: History, form: Form, expect: ExpectStatic): Promise<void> {
  const { databases = ["nb"] } = form;
  const servers = databases.flatMap((key) => site.judged(key));
  const errors = (): string[] => servers.flatMap(({ log }) => errorsIn(readFileSync(log, "utf8")));
  await site.reset(databases, form.members);

  // A restore would wait for minutes for a server that cannot load its file, so the first error ends it.
  const command = site.start(form.command);
  await waitFor(() => command.hasEnded() || errors().length > 0, {
    what: "the command to end",
    deadlineMs: COMMAND_MS,
  }).finally(() => command.signal("SIGKILL"));
  const { code, output } = await command.ended;
  expect(errors(), output).toEqual([]);
  expect(code, output).toBe(0);
  if (form.needsStart) await site.startServers(databases);

  for (const key of databases) {
    await commitWrite(site.judged(key));
    const wanted = history[form.rows?.[key] ?? "last"][key];
    for (const server of site.judged(key)) expect(await rowsOf(server), `${server.title}\n${output}`).toEqual(wanted);
  }
  expect(errors()).toEqual([]);
}
