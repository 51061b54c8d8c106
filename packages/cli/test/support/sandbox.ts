/** `ovnha sandbox` in this process, and what tests do with it. */
import { openDatabase } from "@ovnha/client";
import { waitFor } from "@ovnha/testkit";
import { runOvnha } from "../../src/program.ts";
import { type FakeOptions, type FakeTerminal, fakeTerminal } from "./terminal.ts";

export type RunningSandbox = AsyncDisposable & { readonly terminal: FakeTerminal; readonly code: Promise<number> };

/** Resolves when the sandbox has printed something. Disposing it is Ctrl-C. */
export async function sandboxWith(options: FakeOptions, ...args: readonly string[]): Promise<RunningSandbox> {
  const terminal = fakeTerminal(options);
  const code = runOvnha(["sandbox", ...args], terminal);
  await waitFor(() => terminal.text() !== "" || terminal.errors() !== "", { what: "the sandbox" });
  if (terminal.errors() !== "") throw new Error(terminal.errors());
  const end = async (): Promise<void> => {
    terminal.abort();
    await code;
  };
  return { terminal, code, [Symbol.asyncDispose]: end };
}

export type Described = AsyncDisposable & Readonly<Record<"database" | "remote" | "site" | "control", string>>;

export async function sandbox(...args: readonly string[]): Promise<Described> {
  const running = await sandboxWith({}, "--json", ...args);
  return { ...running, ...JSON.parse(running.terminal.text()) };
}

export async function addSwitch(remote: string, name: string): Promise<void> {
  await using db = await openDatabase("OVN_Northbound", { remote });
  await db.transact((tx) => void tx.insert("Logical_Switch", { name }));
}

export async function switchesOf(remote: string): Promise<unknown[]> {
  await using db = await openDatabase("OVN_Northbound", { remote });
  return (await db.select("Logical_Switch", { columns: ["name"] })).map((row) => row["name"]).sort();
}
