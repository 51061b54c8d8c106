/** Parses installed command lines with today's program, without running the commands. */
import { createProgram } from "../../packages/cli/src/program.ts";
import { fakeTerminal } from "../../packages/cli/test/support/terminal.ts";

type Command = Awaited<ReturnType<typeof createProgram>>;

/** Returns the name of the command that each line selects. Rejects if a flag or a value is not accepted. */
export async function commandsOf(lines: readonly (readonly string[])[]): Promise<string[]> {
  const reached: string[] = [];
  const replaceActions = (command: Command): void => {
    if (command.commands.length === 0) command.action(() => void reached.push(command.name()));
    command.commands.forEach(replaceActions);
  };
  for (const args of lines) {
    const program = await createProgram({ terminal: fakeTerminal() });
    replaceActions(program);
    await program.parseAsync(args, { from: "user" });
  }
  return reached;
}
