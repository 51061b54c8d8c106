/** `ovnha keep` in this process. */
import { waitFor } from "@ovnha/testkit";
import { runOvnha } from "../../src/program.ts";
import { fakeTerminal } from "../support/terminal.ts";

export type KeeperEvent = { readonly event: string; readonly text: string };

export interface RunningKeeper extends AsyncDisposable {
  readonly events: (name?: string) => KeeperEvent[];
  /** Waits until it has printed that many events with this name, and returns the text of the last one. */
  readonly until: (name: string, count?: number) => Promise<string>;
}

export function startKeeper(site: string, environment: Record<string, string> = {}): RunningKeeper {
  const terminal = fakeTerminal({ environment });
  const ended = runOvnha(["keep", "--site", site, "--json", "--interval", "1s"], terminal);
  const events = (name?: string): KeeperEvent[] =>
    terminal
      .text()
      .split("\n")
      .slice(0, -1)
      .map((line): KeeperEvent => JSON.parse(line))
      .filter(({ event }) => event === (name ?? event));
  return {
    events,
    until: (name, count = 1) =>
      waitFor(() => events(name)[count - 1]?.text, { what: `the event ${name}`, deadlineMs: 150_000 }).catch(
        (error) => {
          throw new Error(`${error.message}\n${terminal.text()}${terminal.errors()}`);
        },
      ),
    [Symbol.asyncDispose]: async () => {
      terminal.abort();
      await ended;
    },
  };
}
