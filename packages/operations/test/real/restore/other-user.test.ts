/** Folders of the database server's user: what that user plants there never makes a restore, run as root, change other files. */
import { execFileSync, spawnSync } from "node:child_process";
import {
  chmodSync,
  chownSync,
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { localRunner, type Runner } from "@ovnha/runner";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { afterAll, beforeEach, describe, expect, test } from "vitest";
import { createHash } from "node:crypto";
import { Host } from "@ovnha/backup/internal";
import { makeOwnFolder, readOwn } from "../../../src/plan/edge/own-files.ts";
import { readOperation } from "../../../src/index.ts";

/** No user has this number. */
const USER = 54_321;
const isRoot = process.getuid?.() === 0 && spawnSync("setpriv", ["--version"]).status === 0;

describe.skipIf(!isRoot)("as root, in a folder of another user", () => {
  const base = temporaryFolder();
  let made = 0;
  /** Owned by the user; the database is in `home`, and the precious file is root's. */
  let [home, precious, local] = ["", "", ""];
  const bytes = Buffer.from("a new database");
  const sha256 = createHash("sha256").update(bytes).digest("hex");
  const owner = { user: `${USER}`, group: `${USER}` };
  afterAll(() => removeFolder(base));

  beforeEach(() => {
    chmodSync(base, 0o755);
    const at = join(base, `${made++}`);
    home = join(at, "ovn");
    precious = join(at, "precious");
    local = join(at, "local");
    mkdirSync(home, { recursive: true });
    writeFileSync(precious, "root's", { mode: 0o600 });
    writeFileSync(local, bytes);
    writeFileSync(join(home, "nb.db"), "old");
    for (const path of [home, join(home, "nb.db")]) chownSync(path, USER, USER);
  });

  const untouched = (): void => {
    expect(readFileSync(precious, "utf8")).toBe("root's");
    const { uid, gid, mode } = statSync(precious);
    expect([uid, gid, mode & 0o777]).toEqual([0, 0, 0o600]);
  };
  const host = (runner: Runner = localRunner()): Host => new Host("a", runner);
  const put = (to: string): Promise<void> => host().put(local, to, sha256, owner, 0o640, home);

  test("new files belong to the user, and old ones are moved", async () => {
    const aside = join(home, "ovnha-restore-00000000");
    expect(await host().isWritable(home)).toBe(true);
    await host().files(home, [["folder", aside]]);
    await put(join(aside, "nb.db"));
    const moves = [
      ["move", join(home, "nb.db"), join(aside, "old.db"), ""],
      ["move", join(aside, "nb.db"), join(home, "nb.db"), ""],
    ] as const;
    expect(await host().files(home, moves)).toEqual(["moved", "moved"]);
    expect(readFileSync(join(home, "nb.db"))).toEqual(bytes);
    const { uid, gid, mode } = statSync(join(home, "nb.db"));
    expect([uid, gid, mode & 0o777]).toEqual([USER, USER, 0o640]);
    expect(
      await host()
        .files(home, moves.slice(0, 1))
        .catch((error: Error) => error.message),
    ).toContain("already exists");
  });

  test.each<[string, (target: string) => void]>([
    ["a symbolic link for the draft", (target) => symlinkSync(precious, `${target}.partial`)],
    ["a hard link for the draft", (target) => linkSync(precious, `${target}.partial`)],
    ["a symbolic link for the file", (target) => symlinkSync(precious, target)],
  ])("%s does not lead out of the folder", async (_what, plant) => {
    const target = join(home, "new.db");
    plant(target);
    await put(target).catch(() => undefined);
    untouched();
  });

  test("a folder that was exchanged for a link does not lead to root's files", async () => {
    const secret = join(base, `${made}-secret`);
    mkdirSync(secret, { mode: 0o755 });
    symlinkSync(secret, join(home, "ovnha-restore-00000000"));
    await expect(put(join(home, "ovnha-restore-00000000/nb.db"))).rejects.toThrow("Permission denied");
    await expect(
      host().files(home, [["move", join(home, "nb.db"), join(home, "ovnha-restore-00000000/nb.db"), ""]]),
    ).rejects.toThrow("Permission denied");
    expect(readdirSync(secret)).toEqual([]);
  });

  test("a folder below one of the user is the user's, whatever it is exchanged for", async () => {
    const inner = join(home, "db");
    const secret = join(base, `${made}-root`);
    mkdirSync(secret, { mode: 0o755 });
    writeFileSync(join(secret, "nb.db"), "root's");
    symlinkSync(secret, inner);
    await expect(host().files(inner, [["remove", join(inner, "nb.db")]])).rejects.toThrow("Permission denied");
    expect(readFileSync(join(secret, "nb.db"), "utf8")).toBe("root's");
  });

  test("links are exchanged all the time while files are moved and sent, and root's files stay as they are", async () => {
    const aside = join(home, "x");
    const secret = join(base, `${made}-raced`);
    mkdirSync(secret, { mode: 0o755 });
    writeFileSync(join(secret, "nb.db"), "root's");
    const racing = setInterval(() => {
      rmSync(aside, { recursive: true, force: true });
      if (Math.random() < 0.5) symlinkSync(secret, aside);
      else mkdirSync(aside);
    }, 1);
    try {
      for (let round = 0; round < 10; round++) {
        await put(join(aside, `${round}.db`)).catch(() => undefined);
        await host()
          .files(home, [["remove", join(aside, "nb.db")]])
          .catch(() => undefined);
      }
    } finally {
      clearInterval(racing);
    }
    expect(readdirSync(secret)).toEqual(["nb.db"]);
    untouched();
  });

  test("a folder that only root can enter does not keep the user out of its own", async () => {
    const closed = join(base, `${made}-closed`);
    mkdirSync(closed, { mode: 0o700 });
    renameSync(home, join(closed, "ovn"));
    home = join(closed, "ovn");
    await put(join(home, "new.db"));
    expect(statSync(join(home, "new.db")).uid).toBe(USER);
  });

  test("a folder that a whole group can write is refused, with the remedy", async () => {
    chownSync(home, 0, USER);
    chmodSync(home, 0o775);
    await expect(host().isWritable(home)).rejects.toMatchObject({
      message: expect.stringContaining(`group ${USER}`),
      remedy: expect.stringContaining("chmod g-w"),
    });
  });

  test("without setpriv, chroot gives the rights away; without both, the error says what to do", async () => {
    const without = (...missing: string[]): Runner => ({
      ...localRunner(),
      run: (command, args, options) => {
        const program = command === "env" ? (args[1] ?? "") : command;
        if (!missing.includes(program)) return localRunner().run(command, args, options);
        return Promise.resolve({ exitCode: 127, signal: undefined, stdout: "", stderr: "not found", durationMs: 0 });
      },
    });
    await host(without("setpriv")).put(local, join(home, "new.db"), sha256, owner, 0o640, home);
    expect(statSync(join(home, "new.db")).uid).toBe(USER);
    await expect(host(without("setpriv", "chroot")).isWritable(home)).rejects.toMatchObject({
      code: "UNSUPPORTED",
      remedy: expect.stringContaining(`user ${USER}`),
    });
  });

  test("plans and journals of that user are not believed", async () => {
    const work = join(home, "work");
    mkdirSync(work);
    writeFileSync(join(work, "plan.json"), JSON.stringify({ steps: [{ do: [{ command: ["touch", "PWNED"] }] }] }));
    for (const path of [work, join(work, "plan.json")]) chownSync(path, USER, USER);
    await expect(readOperation(work)).rejects.toMatchObject({
      code: "REFUSED",
      message: expect.stringContaining(`user ${USER}`),
    });
    // Root's own files in such a folder could be exchanged while the restore writes.
    await expect(makeOwnFolder(join(home, "mine"))).rejects.toMatchObject({ code: "REFUSED" });
    expect(existsSync(join(home, "mine"))).toBe(false);
  });

  test("files that decide are regular files that no other user can write", async () => {
    const path = join(base, `${made}-own`);
    writeFileSync(path, "text", { mode: 0o644 });
    expect(await readOwn(path, 4)).toBe("text");
    await expect(readOwn(path, 3)).rejects.toMatchObject({ code: "LIMIT" });
    chmodSync(path, 0o666);
    await expect(readOwn(path, 4)).rejects.toThrow("can be written by other users");
    symlinkSync(path, `${path}.link`);
    await expect(readOwn(`${path}.link`, 4)).rejects.toThrow("is a symbolic link");
    execFileSync("mkfifo", [`${path}.pipe`]);
    await expect(readOwn(`${path}.pipe`, 4)).rejects.toThrow("is not a regular file");
  });
});
