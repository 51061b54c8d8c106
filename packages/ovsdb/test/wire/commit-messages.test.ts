/** The short ways for the two messages of a commit, against the general ones. */
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { IndexUpdate } from "../../src/wire/commit-messages.ts";
import type { ReaderLimits } from "../../src/wire/frame-limits.ts";
import { FrameReader } from "../../src/wire/frame-reader.ts";
import { decodeMessage, encodeMessage, messageKind, notification, paramsOf } from "../../src/wire/message.ts";
import { World } from "../session/fake-servers.ts";
import { bytesOf } from "../support/frames.ts";

const ROWS = [0, 1].map((server) => `d0000000-0000-4000-8000-00000000000${server}`);

const update = (row: string, index: string): string =>
  `{"id":null,"method":"update2","params":[["ovnha","_Server"],{"Database":{"${row}":{"modify":{"index":${index}}}}}]}`;
const reply = (id: string, results: readonly string[]): string =>
  `{"id":${id},"result":[${results.join(",")}],"error":null}`;

/** Returns each message with its size, then the error; and how many messages took the short way. */
function read(chunks: readonly Uint8Array[], limits: ReaderLimits, isShort: boolean): { log: string[]; short: number } {
  const reader = new FrameReader(limits);
  const log: string[] = [];
  let short = 0;
  try {
    for (const chunk of chunks) {
      reader.push(chunk);
      for (;;) {
        let message = isShort ? reader.nextOfCommit() : undefined;
        if (message !== undefined) short++;
        const value = message === undefined ? reader.next() : undefined;
        if (value !== undefined) message = decodeMessage(value);
        if (message === undefined) break;
        log.push(`${messageKind(message)} ${reader.frameBytes} ${encodeMessage(message)}`);
      }
    }
  } catch (error) {
    log.push(String(error));
  }
  return { log, short };
}

test("the messages that ovsdb-server sends for a commit take the short way", () => {
  const results = [`{"uuid":["uuid","${ROWS[0]}"]}`, '{"count":12}', "{}"];
  const texts = [...ROWS, ...ROWS.toReversed()].flatMap((row) => [update(row, "55"), reply("24", results)]);
  expect(read([bytesOf(texts.join(""))], {}, true).short).toBe(texts.length);
});

test("any such messages, also damaged, cut or near a limit, are read as the general parser reads them", async () => {
  const number = fc.oneof(
    { weight: 9, arbitrary: fc.nat().map(String) },
    fc.constantFrom("0", "-0", "-1", "01", "1.5", "1e3", "999999999999999", "9007199254740993", "null", ""),
  );
  const uuid = fc.oneof(fc.constantFrom(...ROWS), fc.uuid());
  const result = fc.oneof(
    uuid.map((text) => `{"uuid":["uuid","${text}"]}`),
    number.map((count) => `{"count":${count}}`),
    fc.constantFrom("{}", "{}", "null", '{"error":"aborted"}'),
  );
  const message = fc.oneof(
    fc.tuple(uuid, number).map(([row, index]) => update(row, index)),
    fc.tuple(number, fc.array(result, { maxLength: 3 })).map(([id, results]) => reply(id, results)),
  );
  const place = fc.noBias(fc.nat(10_000));
  const damage = fc.tuple(place, fc.nat(1), fc.constantFrom("", " ", '"', "\\", "}", "]", ",", "7", "é", "\n"));
  const limits = fc.oneof(
    { weight: 5, arbitrary: fc.constant({}) },
    fc.record({ depthMax: fc.integer({ min: 1, max: 8 }) }),
    fc.record({ memoryMax: fc.integer({ min: 1, max: 1_000 }) }),
  );
  const stream = fc.array(message, { minLength: 1, maxLength: 3 });
  await fc.assert(
    fc.property(stream, fc.option(damage), place, limits, (texts, harm, cut, given) => {
      const characters = [...texts.join("")];
      if (harm !== null) characters.splice(harm[0] % characters.length, harm[1], harm[2]);
      const bytes = bytesOf(characters.join(""));
      const chunks = [bytes.subarray(0, cut % bytes.length), bytes.subarray(cut % bytes.length)];
      expect(read(chunks, given, true).log).toEqual(read(chunks, given, false).log);
    }),
    { numRuns: sampleSize(2_000) },
  );
});

test("an index update changes the session as the same plain notification does", async () => {
  const step = fc.record({
    link: fc.nat(3),
    row: fc.constantFrom(...ROWS),
    index: fc.integer({ min: 5, max: 20 }),
    isLeader: fc.option(fc.boolean(), { freq: 2 }),
  });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 8 }), (steps) => {
      const [short, general] = [new World(2).start(), new World(2).start()];
      for (const { link: position, row, index, isLeader } of steps) {
        const links = [...general.links.keys()];
        const link = links[position % links.length] ?? 0;
        const message = new IndexUpdate(row, index);
        short.feed({ type: "message", link, message });
        general.feed({ type: "message", link, message: notification("update2", paramsOf(message)) });
        expect(short.state).toStrictEqual(general.state);
        if (isLeader !== null) for (const world of [short, general]) world.tell(position % 2, { leader: isLeader });
      }
    }),
  );
});
