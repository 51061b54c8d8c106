// Runs before each test file. What ovnha remembers goes into a folder of that file, and never into the user's home.
import { randomUUID } from "node:crypto";
import { rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll } from "vitest";

const folder = join(tmpdir(), `ovnha-state-${randomUUID()}`);
process.env["XDG_STATE_HOME"] = folder;
// Lines of progress depend on the speed of the machine, and tests compare what the command prints.
process.env["OVNHA_PROGRESS"] = "off";
afterAll(() => rmSync(folder, { recursive: true, force: true }));
