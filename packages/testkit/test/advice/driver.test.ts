/** The driver, against scripted output. */
import { expect, it } from "vitest";
import { followAdvice } from "../../src/advice/driver.ts";
import { readReply } from "../../src/advice/reply.ts";
import { ASKS_TO } from "../../src/advice/requests.ts";

type Exchange = readonly [command: string, code: number, output: string];

const RECOVER = "recover --yes";
const ADVISES: Exchange = ["doctor", 2, "What to do: start m2\n  ovnha recover --site /site.yaml\n"];
const ACTS: Exchange = [RECOVER, 0, "[1/1] Start m2\nRecovered.\n"];
const IDLES: Exchange = [RECOVER, 0, "Nothing to recover in OVN_Northbound.\n"];
const FINDING = "  warning peer-down: m2\n      → Run `ovnha kick ID`, or `ovnha restart m2 --site /site.yaml`.\n";

function manual(remedy: string): string {
  return `Needs manual action:\n  m2 is broken\n    → ${remedy}\nWhen that is done, run:\n  ovnha recover\n`;
}

function offers(option: string): Exchange {
  return ["doctor", 2, `${manual("decide")}Or, only if you accept the risks:\n  ovnha recover ${option}\n`];
}

/** The driver must run exactly the commands of the script. With `heals`, the site is healthy after the last one. */
async function play(script: readonly Exchange[], heals: boolean): Promise<{ done: string[]; kinds: string[] }> {
  const left = [...script];
  const done: string[] = [];
  const { failures } = await followAdvice({
    async run(args) {
      const [command, code, output = ""] = left.shift() ?? [];
      expect(args.join(" ")).toBe(command);
      return readReply({ code, output });
    },
    tasks: [{ name: "free the disk", askedBy: ASKS_TO.freeDisk, perform: () => done.push("freed") }],
    confirms: ["--stopped m3"],
    becomesHealthy: async () => heals && left.length === 0,
  });
  expect(left).toEqual([]);
  return { done, kinds: failures.map(({ kind }) => kind) };
}

it.each<[string, Exchange[]]>([
  ["three changing commands", [ADVISES, ACTS, ADVISES, ACTS, ADVISES, ACTS]],
  ["the conclusion before a finding", [["doctor", 2, FINDING + ADVISES[2]], ACTS]],
  [
    "a finding that the conclusion refers to",
    [
      ["doctor", 1, `${FINDING}Something is wrong; see above.\n`],
      ["restart m2 --yes", 0, ACTS[2]],
    ],
  ],
  [
    "an undelete, and then a recovery",
    [
      ["doctor", 2, "What to do: stop the client. Afterwards, run `ovnha doctor`.\n  ovnha undelete --client gc\n"],
      ["undelete --client gc --yes", 0, "Done: 361 rows restored and verified.\n"],
      ADVISES,
      ACTS,
    ],
  ],
  ["a condition that is true", [offers("--stopped m3"), ["recover --stopped m3 --yes", 0, ACTS[2]]]],
])("follows %s", async (_name, script) => {
  expect(await play(script, true)).toEqual({ done: [], kinds: [] });
});

it("has the lab do a task that is needed, and continues", async () => {
  expect(await play([["doctor", 2, manual("free up space")], ACTS], true)).toEqual({ done: ["freed"], kinds: [] });
});

it("reports a refusal of the recommended command, even if the site recovers", async () => {
  expect((await play([ADVISES, [RECOVER, 1, manual("free up space")], ACTS], true)).kinds).toEqual(["refused"]);
});

it.each<[string, Exchange[], string[]]>([
  ["a loop", [ADVISES, [RECOVER, 1, manual("fix what `ovnha doctor` reports")], ADVISES], ["refused", "loop"]],
  ["a command that does nothing", [ADVISES, IDLES, ADVISES], ["did nothing", "loop"]],
  ["a wait that times out", [ADVISES, [RECOVER, 3, '[1/1] Wait\nStopped at "Wait"\n']], ["refused", "dead end"]],
  ["a refusal without a way forward", [ADVISES, [RECOVER, 1, "Refused.\n"]], ["refused", "dead end"]],
  ["a task that is not needed", [["doctor", 2, manual("check the network")]], ["dead end"]],
  [
    "a task that is already done",
    [
      ["doctor", 2, manual("free up space")],
      [RECOVER, 1, manual("free up space")],
    ],
    ["dead end"],
  ],
  ["a condition that is false", [offers("--stopped m1")], ["dead end"]],
  ["an avoidable loss", [offers("--accept newer-file")], ["dead end"]],
  ["a fourth change", [ADVISES, ACTS, ADVISES, ACTS, ADVISES, ACTS, ADVISES], ["too many commands"]],
  ["a fault that doctor misses", [["doctor", 0, "Nothing is wrong\n"]], ["unnoticed"]],
])("fails on %s", async (_name, script, kinds) => {
  expect((await play(script, false)).kinds).toEqual(kinds);
});
