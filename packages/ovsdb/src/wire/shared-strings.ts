/**
 * One copy of a short string instead of one per row: map keys, datapath uuids, stage names. For 200,000 logical flows,
 * this halves the memory of the replica's maps.
 */

/** Longer strings are rarely repeated. */
export const SHARED_LENGTH_MAX = 48;
const SHARED_COUNT_MAX = 16_384;
const sharedStrings = new Map<string, string>();

/** Returns an equal string that was seen before, or the string itself. The cache is cleared when it is full. */
export function shared(text: string): string {
  if (text.length > SHARED_LENGTH_MAX) return text;
  const known = sharedStrings.get(text);
  if (known !== undefined) return known;
  if (sharedStrings.size >= SHARED_COUNT_MAX) sharedStrings.clear();
  sharedStrings.set(text, text);
  return text;
}

/** A hash of the bytes selects a group of slots. So a search has a fixed limit, whatever strings a server sends. */
const GROUP_BITS = 13;
const GROUP_SLOTS = 4;
const SLOT_WORDS = SHARED_LENGTH_MAX / 4 + 1;

type Slots = { readonly hashes: Int32Array; readonly words: Int32Array; readonly texts: string[] };
/** Made at the first large reply, because it takes 2 MB. */
let slots: Slots | undefined;
/** The words of the string that is looked up. */
const wanted = new Int32Array(SLOT_WORDS);

/**
 * Like {@link shared}, for `length` bytes, which are not decoded if they are known. The bytes are ASCII without
 * NUL, and at most `SHARED_LENGTH_MAX`. `view` shows the same bytes, and at least four more.
 */
export function sharedAscii(
  bytes: Uint8Array,
  view: DataView,
  start: number,
  length: number,
  decode: (bytes: Uint8Array, start: number, end: number) => string,
): string {
  slots ??= emptySlots();
  const { hashes, words, texts } = slots;
  // With a NUL at their end, two strings are equal if their words are.
  const count = (length >> 2) + 1;
  let hash = 0;
  for (let index = 0; index < count; index++) {
    const mask = index < count - 1 ? -1 : (1 << (8 * (length & 3))) - 1;
    const word = view.getInt32(start + 4 * index, true) & mask;
    wanted[index] = word;
    hash = Math.imul(hash ^ word, 0x9e3779b1);
    hash ^= hash >>> 15;
  }
  const first = (hash >>> (32 - GROUP_BITS)) * GROUP_SLOTS;
  let victim = first + (hash & (GROUP_SLOTS - 1));
  for (let slot = first; slot < first + GROUP_SLOTS; slot++) {
    if (hashes[slot] === hash) {
      let index = 0;
      while (index < count && words[slot * SLOT_WORDS + index] === wanted[index]) index++;
      if (index === count) return texts[slot] as string;
    } else if (hashes[slot] === 0) {
      victim = slot;
      break;
    }
  }
  const text = decode(bytes, start, start + length);
  hashes[victim] = hash;
  texts[victim] = text;
  for (let index = 0; index < count; index++) words[victim * SLOT_WORDS + index] = wanted[index] as number;
  return text;
}

/** An unused slot holds the empty string, whose hash and only word are 0. */
function emptySlots(): Slots {
  const count = GROUP_SLOTS << GROUP_BITS;
  return {
    hashes: new Int32Array(count),
    words: new Int32Array(count * SLOT_WORDS),
    texts: new Array<string>(count).fill(""),
  };
}
