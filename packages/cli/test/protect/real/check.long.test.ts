/** `ovnha protect --check`, `doctor` and the keeper's webhook, with services that run in this process. */
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { waitFor } from "@ovnha/testkit";
import { startLoopback } from "@ovnha/testkit/loopback";
import { expect, test } from "vitest";
import { startKeeper } from "../../keep/support.ts";
import { runWith } from "../../support/terminal.ts";

test("protection is missing, arrives, and is lost", { timeout: 300_000 }, async () => {
  const posted: string[] = [];
  await using receiver = createServer(async (request, response) => {
    posted.push(JSON.parse(await text(request)).event);
    response.writeHead(200, { connection: "close" }).end();
  }).listen(0, "127.0.0.1");
  await once(receiver, "listening");
  const webhook = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`;
  await using lab = await startLoopback({ databases: ["nb"] });
  const environment = { XDG_STATE_HOME: join(lab.folder, "own state") };
  const ovnha = (...args: string[]) => runWith({ environment }, ...args, "--site", lab.path);
  const check = () => ovnha("protect", "--check");

  expect(await check()).toMatchObject({ code: 1, out: expect.stringContaining("nothing is set up") });
  expect(existsSync(environment.XDG_STATE_HOME)).toBe(false);
  expect(await ovnha("protect", "--check", "--undo")).toMatchObject({ code: 64 });
  const backups = join(lab.folder, "my backups");
  writeFileSync(
    lab.path,
    JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), backups, keeper: { webhook } }),
  );
  expect(await check()).toMatchObject({ code: 3 });

  mkdirSync(backups);
  {
    await using keeper = startKeeper(lab.path, environment);
    await keeper.until("protection-lost");
    await ovnha("backup", "take");
    await waitFor(() => posted.length > 1, { what: "the return of the protection", deadlineMs: 150_000 });
    expect(await check()).toMatchObject({ code: 0 });
  }
  expect(posted).toEqual(["protection-lost", "protection-restored"]);
  expect(await check()).toMatchObject({ code: 1, out: expect.stringContaining("exited") });
  const doctor = await ovnha("doctor");
  expect(doctor).toMatchObject({ code: 0, out: expect.stringContaining("some protection is not working") });
  expect(doctor.out).not.toContain("Nothing is wrong");

  for (const name of readdirSync(backups).filter((each) => each.endsWith(".db"))) truncateSync(join(backups, name), 10);
  expect(JSON.parse((await ovnha("protect", "--check", "--json")).out)).toMatchObject({ backups: "none" });
});
