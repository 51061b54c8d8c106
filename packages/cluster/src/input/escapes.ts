/** Removes terminal escape sequences (ECMA-48) from a line. */

/** The escape character as `cat -v`, JSON, syslog and source code write it. */
const WRITTEN_ESCAPE = String.raw`(?:\^\[|\\033|\\u001[bB]|\\x1[bB]|#033|␛)`;
const WRITTEN_BELL = String.raw`\^G|\\a|\\007|\\u0007|\\x07|#007|␇`;
/** The shift-in character, with which `tput sgr0` ends under screen and tmux. */
const WRITTEN_SHIFT = String.raw`(?:\^O|\\017|\\u000[fF]|\\x0[fF]|#017)?`;
/** These forms of the escape character also occur in ordinary text, so they count only before the common sequences. */
const AMBIGUOUS_ESCAPE = String.raw`(?:[^\P{Cc}\t\n\r]|ESC|\\e|\uFFFD)`;

const CONTROL_SEQUENCE = "[0-?]{0,80}[ -/]{0,4}[@-~]";
/** Character set selection, cursor saving, keypad modes and the like. */
const SHORT_SEQUENCE = "[ -/]{0,4}[0-~]";

const RAW = new RegExp(
  [
    // Control strings, such as window titles and hyperlinks.
    String.raw`(?:\x1B[\]PX^_k]|[\x90\x98\x9D-\x9F])[^\x07\x1B\x90-\x9F\n]{0,8192}(?:\x07|\x1B\\|\x9C)`,
    String.raw`(?:\x1B\[|\x9B)${CONTROL_SEQUENCE}`,
    // The text was cut inside a sequence, whose digits must not become part of a number.
    String.raw`\x1B(?:\[[0-?]{0,80})?(?=\r?\n|$)`,
    String.raw`\x1B${SHORT_SEQUENCE}`,
    String.raw`[\x07\x0E\x0F]`,
  ].join("|"),
  "g",
);

function writtenString(escapeForm: string, opener: string): string {
  return String.raw`${escapeForm}${opener}(?:(?!${escapeForm}).){0,2048}?(?:${WRITTEN_BELL}|${escapeForm}\\(?:\\(?![0enux]))?)`;
}

const WRITTEN = new RegExp(
  [
    writtenString(WRITTEN_ESCAPE, String.raw`[\]PX^_k]`),
    String.raw`${WRITTEN_ESCAPE}(?:\[${CONTROL_SEQUENCE}${WRITTEN_SHIFT}|${SHORT_SEQUENCE})`,
    writtenString(AMBIGUOUS_ESCAPE, String.raw`\]\d`),
    String.raw`${AMBIGUOUS_ESCAPE}(?:\[[\d;:?]{0,40}[A-Za-z]${WRITTEN_SHIFT}|\(B)`,
  ].join("|"),
  "gu",
);

/** Removes the sequences that consist of real control characters. JSON stays valid. */
export function withoutRawEscapes(text: string): string {
  return text.replace(RAW, "");
}

/** Removes all sequences from a line, including those that another tool has made visible, such as `^[[32m`. */
export function withoutEscapes(line: string): string {
  return withoutRawEscapes(line).replace(WRITTEN, "");
}
