/** Turns test files of GNU Autotest into bash scripts. It knows as much of m4 as the OVSDB tests of Open vSwitch use. */

export interface Case {
  readonly title: string;
  /** Needs the shell functions `at_check` and `at_wait`. */
  readonly script: string;
}

const TOKEN = /#.*\n?|[A-Za-z_]\w*|[\s\S]/y;
/** Between the cases and the text around them. */
const MARK = "\0";
const SILENT =
  "AT_BANNER AT_KEYWORDS AT_CAPTURE_FILE AT_SKIP_IF m4_divert_push m4_divert_pop OVS_START_SHELL_HELPERS OVS_END_SHELL_HELPERS".split(
    " ",
  );

const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

export class Autotest {
  readonly #macros = new Map<string, string>();
  /** Shell functions that the files define outside of their cases. */
  #helpers = "";

  /** What they return is not expanded again. */
  readonly #builtins = new Map<string, (...args: string[]) => string>([
    ...SILENT.map((name) => [name, () => ""] as const),
    ["m4_define", (name, body) => this.#macros.set(name, body) && ""],
    ["m4_foreach", (name, list, body) => this.#forEach(name, list, body)],
    ["AT_SETUP", (title) => `${MARK}${title}\n`],
    ["AT_CLEANUP", () => MARK],
    ["AT_CHECK", (command, status, out = "", err = "") => this.#check(command, status, quoted(this.#expand(out)), err)],
    ["AT_CHECK_UNQUOTED", (command, status, out = "", err = "") => this.#check(command, status, `"${out}"`, err)],
    ["OVS_WAIT_UNTIL", (command) => `at_wait ${quoted(this.#expand(command))}`],
    ["OVS_APP_EXIT_AND_WAIT", (name) => `ovs-appctl -t ${name} exit`],
    ["OVS_APP_EXIT_AND_WAIT_BY_TARGET", (name) => `ovs-appctl -t ${name} exit`],
  ]);

  /** Returns the cases of a file. They can use what earlier files have defined. */
  read(text: string): Case[] {
    const parts = this.#expand(text.replaceAll("\f", "")).split(MARK);
    this.#helpers += parts.filter((_, at) => at % 2 === 0).join("\n");
    return parts
      .filter((_, at) => at % 2 === 1)
      .map((part) => ({
        title: part.slice(0, part.indexOf("\n")),
        script: this.#helpers + part.slice(part.indexOf("\n")),
      }));
  }

  #check(command: string, status: string | undefined, out: string, err: string): string {
    return `(${this.#expand(command)}\n) >at-out 2>at-err; at_check $? ${status || 0} ${out} ${quoted(err)}`;
  }

  #forEach(name: string, list: string, body: string): string {
    const items = list === "" ? [] : this.#scan({ text: `${list})`, at: 0 }, true);
    const texts = items.map((item) => this.#macros.set(name, item) && this.#expand(body));
    this.#macros.delete(name);
    return texts.join("");
  }

  #expand(text: string): string {
    return this.#scan({ text, at: 0 }, false).join("");
  }

  /** Expands the input to its end, or the arguments of a call to their closing parenthesis. */
  #scan(input: { text: string; at: number }, isCall: boolean): string[] {
    const args = [""];
    let depth = 0;
    let isStart = isCall;
    while (input.at < input.text.length) {
      TOKEN.lastIndex = input.at;
      let token = TOKEN.exec(input.text)?.[0] ?? "";
      input.at += token.length;
      if (isStart && /^\s$/.test(token)) continue;
      isStart = false;
      if (isCall && depth === 0 && token === ")") break;
      if (isCall && depth === 0 && token === ",") {
        args.push("");
        isStart = true;
        continue;
      }
      if (token === "(" || token === ")") depth += token === "(" ? 1 : -1;
      else if (token === "[") token = unquote(input);
      else if (token === "dnl") [token, input.at] = ["", input.text.indexOf("\n", input.at) + 1];
      else if (this.#macros.has(token) || this.#builtins.has(token)) token = this.#call(token, input);
      args[args.length - 1] += token;
    }
    return args;
  }

  #call(name: string, input: { text: string; at: number }): string {
    const hasArguments = input.text[input.at] === "(";
    if (hasArguments) input.at++;
    const args = hasArguments ? this.#scan(input, true) : [];
    const body = this.#macros.get(name);
    if (body === undefined) return this.#builtins.get(name)?.(...args) ?? "";
    input.text = body.replace(/\$(\d+)/g, (_, number) => args[Number(number) - 1] ?? "") + input.text.slice(input.at);
    input.at = 0;
    return "";
  }
}

/** Reads up to the bracket that ends a quotation. */
function unquote(input: { readonly text: string; at: number }): string {
  const start = input.at;
  for (let depth = 1; depth > 0 && input.at < input.text.length; input.at++)
    depth += input.text[input.at] === "[" ? 1 : input.text[input.at] === "]" ? -1 : 0;
  return input.text.slice(start, input.at - 1);
}
