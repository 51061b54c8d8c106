/** Site files as people write them: each mistake is named with its place, and nothing else ends the reading. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parse as parseYaml } from "yaml";
import { ClusterError } from "../../src/index.ts";
import { parseSite } from "../../src/site/parse.ts";

const parse = (text: string) => ({ ...parseSite(text, "s"), text: undefined });

function mistakesOf(text: string): string[] {
  try {
    parse(text);
    return [];
  } catch (error) {
    if (!(error instanceof ClusterError) || error.code !== "INVALID_CONFIG") throw error;
    return error.message.split("\n");
  }
}

const GOOD = `profile: debian
values: { unit: db }
members:
  - name: ovn1
    address: 10.0.0.1
    ssh: root@10.0.0.1
    nb: { remote: "tcp:[10.0.0.1]:6641", stop: [[systemctl, stop, "{unit}"]] }
  - { name: ovn2, pod: "ovn/db-0:db", databases: { IC: 'tcp:10.0.0.2:6645' } }
tls: { ca: /ca.pem }
expected: { members: { nb: 3, IC: 1 }, electionTimerMs: 5000 }
keeper: { may: [start], retired: [10.0.0.9] }
`;
const A = "members: [{ name: a }]\n";
const member = (keys: string): string => `members: [{ name: a, ${keys} }]`;

test.each([
  [`${A}expected: { members: { NB: 5 } }`, /^s:2:24: expected.members has the key "NB".*did you mean nb\?/],
  [`${A}expected: { addresses: { southbound: [] } }`, /^s:2:26: .*did you mean sb\?/],
  [`${A}expected: { members: { nb: 3, OVN_Northbound: 5 } }`, /same database/],
  [`${A}expected: { members: { OVN_Nortbound: 3 } }`, /did you mean OVN_Northbound\?/],
  [`${A}expected: { members: { nd: 3 } }`, /did you mean nb or sb\?/],
  [`${A}expected: { electionTimerMs: 5s }`, /^s:2:30: .*a number of milliseconds.*write 5000/],
  [`${A}expected: { electionTimerMs: { nb: 5 } }`, /^s:2:36: .*from 100 to 600000/],
  [`${A}expected: { clusterIds: { nb: 55d5 } }`, /full UUID/],
  [`${A}expected:`, /expected has no value/],
  [`${A}retention: 7d`, /use the keys days, sizeGiB/],
  [`${A}values: { namspace: x }\nprofile: kube-ovn`, /^s:2:11: .*did you mean namespace\?/],
  [`${A}values: { __proto__: x }`, /^s:2:11: __proto__ cannot be a key/],
  [`${A}verifyHost: false`, /^s:2:1: .*move it to tls/],
  [`${A}tls: { certificate: /c }`, /add tls\.key/],
  [`${A}profile: Debian`, /did you mean debian\?/],
  [`${A}keeper: { retired: ["10.0.0.3:6643"] }`, /write 10.0.0.3$/],
  [`${A}keeper: { may: [start rejoin] }`, /with commas, as in \[start, rejoin\]$/],
  [`${A}${A}`, /^s:2:1: .*duplicate key/],
  [member("adress: x"), /^s:1:22: members\[0\] has the unknown key "adress"; did you mean address\?/],
  [member('nb: { remote: "127.0.0.1:32001" }'), /^s:1:36: .*write tcp:127.0.0.1:32001/],
  [member('nb: "ptcp:6641"'), /listener address/],
  [member('nb: { address: "tcp:10.0.0.1" }'), /nb.address .*HOST:PORT/],
  [member("nb: tcp:[10.0.0.1]:6641"), /put an address with brackets in quotes/],
  [member("nb: { stop: [systemctl, stop, x] }"), /must be a list of commands, each a list of arguments/],
  [member("nb: { stop: [[x, '{unit}']] }"), /^s:1:39: .*needs a value for \{unit\}/],
  [member("address: 10.0.0.1/24"), /write 10.0.0.1$/],
  [member("ssh: 'a:99999'"), /port 99999/],
  [member("ssh: { host: a, port: '22' }"), /ssh.port must be a whole number.*without quotes/],
  ['members: [{ name: "a\\nb \\e[31m" }]', /^s:1:19: members\[0\].name has the control character "\\n"/],
  ["members: *x", /^s:1:10: the alias \*x is not defined/],
  ["members: [{ name: !vault a }]", /^s:1:19: .*remove the tag/],
  ["members:\n\t- name: a", /^s:2:1: .*indent with spaces/],
  ["# nothing", /^s:1:1: the file is empty/],
])("%j has one mistake", (text, message) => expect(mistakesOf(text)).toEqual([expect.stringMatching(message)]));

test.each([
  `${member("sb: false")}\nexpected: { members: { nb: 3, sb: 3 } }`,
  `${A}expected: { members: { _Server: 1, OVN_IC_Southbound: 3, ic-nb: 3, hardware_vtep: 1 } }`,
  `${member("databases: { OVN_IC_Northbound: 'tcp:a:1' }")}\nexpected: { members: { OVN_IC_Southbound: 3 } }`,
  `${A}expected: { members: { nb: 3, OVN_Northbound: 3 } }`,
  `${A}values: { nbUnit: x, sbUnit: y, pods: z }\nnb: { stop: [[stop, "{nbUnit}"]] }`,
  `${A}profile: kube-ovn\nvalues: { namespace: x, namespace2: y }`,
  `${member("nb: 'tcp:a:1', sb: 'tcp:a:2'")}\ntls: { verifyHost: false }`,
  "members: !!python/tuple [{ name: !unsafe a, ssh: !!python/unicode 'root@a' }]",
])("%j has only what does no harm, and opens", (text) => expect(mistakesOf(text)).toEqual([]));

test("mistakes of all kinds are listed together, in the order of the file", () => {
  const text = `backup: /x
members:
  - { name: a, nb: false, sb: false }
  - { name: a, sudo: yes }
  - { name: c, nb: "c:1" }
expected: { members: { north: 3 } }`;
  const places = mistakesOf(text).map((line) => line.split(": ")[0]);
  expect(places).toEqual(["s:1:1", "s:3:5", "s:4:13", "s:4:22", "s:5:20", "s:6:24"]);
});

test("a cluster id in capitals is the id that servers print", () => {
  const id = "55d5c00b-0000-4000-8000-00000000000a";
  const { expected } = parse(`${A}expected: { clusterIds: { nb: ${id.toUpperCase()} } }`);
  expect(expected).toEqual({ clusterIds: { OVN_Northbound: id } });
});

test.each([
  ["CR line ends", GOOD.replaceAll("\n", "\r")],
  ["a byte order mark and CR LF", `\uFEFF${GOOD.replaceAll("\n", "\r\n")}`],
  ["an indent", GOOD.replace(/^/gm, "    ")],
  ["any character in a comment", `# \uFFFD “a”\u00A0\u200B\n${GOOD}`],
  ["JSON with tabs", JSON.stringify(parseYaml(GOOD), undefined, "\t")],
])("with %s, the file means the same", (_name, text) => expect(parse(text)).toEqual(parse(GOOD)));

test.each([
  ["members:\n\u00A0\u00A0- name: a", /^s:2:1: .*no-break/],
  ["members:\n  - name:\u00A0a", /^s:2:10: .*no-break/],
  ["members:\n  - name: a\u00A0", /^s:2:12: .*no-break/],
  ["members:\n  - name: a\u200Bb", /^s:2:12: .*invisible/],
  ["members:\n  - name: “a”", /^s:2:11: .*typographic quotes/],
  ["members: [{ name: ‘a, b’ }]", /^s:1:19: .*typographic quotes/],
  ['members:\n  - name: "m\uFFFDnchen"', /^s:2:13: .*not valid UTF-8/],
  ["```yaml\nmembers: []\n```", /^s:1:1: .*code fence/],
  ["m\0e\0m\0", /^s:1:2: .*UTF-16 without a byte order mark/],
])("%j is refused for its stray character", (text, mistake) => {
  expect(mistakesOf(text)).toEqual([expect.stringMatching(mistake)]);
});

function expectPlaces(text: string): void {
  for (const line of mistakesOf(text)) {
    expect(line).toMatch(/^s:\d+:\d+: .+(; |, such as |, but must )|^and \d+ more/);
    expect(line).not.toMatch(/\p{Cc}|Invalid input/u);
  }
}

test("no edit of the text ends in another error, or in a raw control character", async () => {
  const signs = [
    ..."*&!{}[]:,#\"'|>?%\t\n\u001B\u009B\0",
    "<<: ",
    "&a ",
    "*a ",
    "- ",
    "!!set ",
    "!!binary ",
    "---\n",
    "",
  ];
  const edit = fc.tuple(fc.nat(GOOD.length), fc.nat(6), fc.constantFrom(...signs));
  await fc.assert(
    fc.property(fc.array(edit, { minLength: 1, maxLength: 3 }), (edits) =>
      expectPlaces(edits.reduce((text, [at, cut, put]) => text.slice(0, at) + put + text.slice(at + cut), GOOD)),
    ),
    { numRuns: 600, seed: 25 },
  );
});

test("no value in any place ends in another error", async () => {
  const value = fc.oneof(
    fc.jsonValue({ maxDepth: 2 }),
    fc.constantFrom("constructor", "\u001B[31m", [[]], { kind: "ssh" }),
  );
  const key = fc.constantFrom(undefined, undefined, "runner", "layout", "constructor", "\u001B");
  await fc.assert(
    fc.property(fc.array(fc.nat(), { minLength: 1, maxLength: 5 }), key, value, (steps, added, put) => {
      const changed = (node: unknown, [step, ...rest]: number[]): unknown => {
        if (typeof node !== "object" || node === null) return put;
        if (step === undefined) return added === undefined ? put : { ...node, [added]: put };
        const [name, inner] = Object.entries(node)[step % Object.keys(node).length]!;
        return Object.assign(Array.isArray(node) ? [...node] : { ...node }, { [name]: changed(inner, rest) });
      };
      expectPlaces(JSON.stringify(changed(parseYaml(GOOD), steps)));
    }),
    { numRuns: 400, seed: 25 },
  );
});
