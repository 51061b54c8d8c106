/** An edit of a large set takes two requests, and a connection can end during each of them. */
import { startProxy } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { openDatabase, type Uuid } from "../../src/index.ts";
import { Large, startLargeSite } from "../support/large-rows.ts";

/** Only the reply to the question for a version has this text. */
const VERSION_REPLY = '"_version":';

async function open() {
  const stack = new AsyncDisposableStack();
  const site = stack.use(await startLargeSite([1_100]));
  const proxy = stack.use(await startProxy(site.remote));
  const db = stack.use(await openDatabase(Large, { remote: proxy.remote, retryWrites: true }));
  const replica = await db.replicate({ Group: ["addresses"] });
  /** A second commit would add another address. */
  const add = (): Promise<void> =>
    db.edit(replica, (tx) => {
      const row = tx.read(replica.Group, site.groups[0] as Uuid<"Group">);
      if (row !== undefined) tx.update(row, { addresses: [...row.addresses, `new${row.addresses.size}`] });
    });
  const added = async (): Promise<string[]> => {
    const [group] = await site.db.select("Group", { columns: ["addresses"] });
    return [...(group?.addresses ?? [])].filter((address) => address.startsWith("new"));
  };
  return { proxy, add, added, [Symbol.asyncDispose]: () => stack.disposeAsync() };
}

test("with retryWrites, it commits once although the reply to its commit is lost", async () => {
  await using site = await open();
  await Promise.all([site.proxy.dropAfterRequest("new1100"), site.add()]);
  expect(await site.added()).toEqual(["new1100"]);
});

test("with retryWrites, it survives two lost connections, like any other write", async () => {
  await using site = await open();
  const { proxy } = site;
  await Promise.all([
    proxy.dropBeforeReply(VERSION_REPLY).then(() => proxy.dropBeforeReply(VERSION_REPLY)),
    site.add(),
  ]);
  expect(await site.added()).toEqual(["new1100"]);
});
