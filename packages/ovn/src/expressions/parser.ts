/** Finds the first fault in a match expression: in its syntax, in the use of a field, or in a name. */
import { haveOrder } from "./addresses.ts";
import { FIELDS, type Field, hasUnknownFields, whyAbsent } from "./fields.ts";
import { hintForField, hintForReference, hintForToken } from "./hints.ts";
import { type Constant, hasValidEscapes, readConstant, type Token, tokenize } from "./tokens.ts";

/** What a match is checked against. */
export type Scope = {
  /** The version of the Northbound schema. Without it, the fields of all known versions are accepted. */
  readonly version: string | undefined;
  /** Returns whether a reference such as `$web` or `@web` exists. */
  has(reference: string): boolean;
  /** Returns the references that exist, for suggestions. */
  references(): readonly string[];
  /** Returns the width of the widest address in a set: 0 if the set is empty, and undefined if that is unknown. */
  widthOf(reference: string): number | undefined;
  /** Returns the elements of an address set, as far as they are known. */
  addressesOf(reference: string): Iterable<string>;
};

export type Fault = { readonly token: Token; readonly reason: string };

/** `field` is undefined if its type is unknown: it is a template variable, or a field of a newer OVN. */
type Operand = { readonly token: Token; readonly field: Field | undefined; readonly bits: number };
type Value = { readonly token: Token; readonly constant?: Constant };
type Values = { readonly items: readonly Value[]; readonly hasBraces: boolean };

const DEPTH_MAX = 100;
const RELATIONS = ["==", "!=", "<", "<=", ">", ">="];
/** What can follow a condition. The token at the end of the match has no text. */
const ENDS = ["&&", "||", ")", ""];
const ZERO: Constant = { form: "decimal", value: 0n, bits: 0, isMasked: false };

class Refusal extends Error {
  readonly fault: Fault;
  constructor(fault: Fault) {
    super(fault.reason);
    this.fault = fault;
  }
}

function refuse(token: Token, reason: string): never {
  throw new Refusal({ token, reason });
}

/** Returns the first fault, or undefined if OVN can parse the match. */
export function findFault(match: string, scope: Scope): Fault | undefined {
  const tokens = tokenize(match);
  try {
    new Parser(tokens, scope, []).parse();
    return undefined;
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    return dependsOnTemplate(tokens, error.fault.token) ? undefined : error.fault;
  }
}

/** Returns whether a match without faults selects no packet when these port groups, such as `@web`, are empty. */
export function needsOneOf(groups: readonly string[], match: string, scope: Scope): boolean {
  try {
    return !new Parser(tokenize(match), scope, groups).parse();
  } catch (error) {
    if (error instanceof Refusal) return false;
    throw error;
  }
}

/** A chassis replaces a template variable by any text, which can also complete a name before it, but not a faulty constant. */
function dependsOnTemplate(tokens: readonly Token[], token: Token): boolean {
  if (token.kind === "number" && typeof readConstant(token.text) === "string") return false;
  const index = tokens.indexOf(token);
  const nearby = tokens.slice(Math.max(0, index - 1), index + (token.kind === "invalid" ? 1 : 2));
  return nearby.some(({ kind }) => kind === "template");
}

/** The methods that read a condition return false if it cannot be true because of an empty port group. */
class Parser {
  readonly #tokens: readonly Token[];
  readonly #scope: Scope;
  readonly #emptyGroups: readonly string[];
  #position = 0;
  #depth = 0;
  /** An odd number of `!` applies to the current token. */
  #isNegated = false;

  constructor(tokens: readonly Token[], scope: Scope, emptyGroups: readonly string[]) {
    this.#tokens = tokens;
    this.#scope = scope;
    this.#emptyGroups = emptyGroups;
  }

  parse(): boolean {
    if (this.#next.kind === "end") refuse(this.#next, 'the match is empty; write "1" to match every packet');
    const canMatch = this.#expression();
    if (this.#next.text === ")") refuse(this.#next, 'this ")" has no "("; remove it, or add the "("');
    if (this.#next.text !== "") this.#expected('"&&" or "||"');
    return canMatch;
  }

  get #next(): Token {
    return this.#tokens[this.#position] as Token;
  }

  #take(): Token {
    return this.#tokens[this.#position++] as Token;
  }

  #skip(symbol: string): boolean {
    const isThere = this.#next.text === symbol;
    if (isThere) this.#position++;
    return isThere;
  }

  #require(symbol: string): void {
    if (!this.#skip(symbol)) this.#expected(`"${symbol}"`);
  }

  #expected(what: string, hint: string | undefined = hintForToken(this.#next)): never {
    const { kind, text } = this.#next;
    const found = kind === "end" ? "the match ends" : `found ${kind === "string" ? text : excerptOf(text)}`;
    return refuse(this.#next, `expected ${what}, but ${found}${hint === undefined ? "" : `; ${hint}`}`);
  }

  #expression(): boolean {
    const terms = [this.#term()];
    const joint = this.#next.text;
    if (joint === "&&" || joint === "||") while (this.#skip(joint)) terms.push(this.#term());
    if (this.#next.text === "&&" || this.#next.text === "||")
      refuse(this.#next, "&& and || need parentheses when they are used together, as in a && (b || c)");
    return (joint === "&&") === this.#isNegated ? terms.includes(true) : !terms.includes(false);
  }

  #term(): boolean {
    const not = this.#next;
    if (!this.#skip("!")) return this.#condition(undefined);
    this.#isNegated = !this.#isNegated;
    const canMatch = this.#condition(not);
    this.#isNegated = !this.#isNegated;
    return canMatch;
  }

  /** `not` is the `!` directly before the condition. */
  #condition(not: Token | undefined): boolean {
    const first = this.#next;
    if (this.#skip("(")) {
      if (++this.#depth > DEPTH_MAX) refuse(first, `OVN allows at most ${DEPTH_MAX} levels of parentheses`);
      const canMatch = this.#expression();
      if (this.#next.kind === "end") refuse(first, 'this "(" is not closed; add the ")"');
      if (!this.#skip(")")) this.#expected('"&&", "||" or ")"');
      this.#depth--;
      return canMatch;
    }
    if (first.text === "is_chassis_resident") return this.#residence();
    if (first.kind === "name" || first.kind === "template") return this.#fieldFirst(not);
    if (first.kind === "end" || first.kind === "invalid" || (first.kind === "symbol" && first.text !== "{"))
      this.#expected("a condition");
    return this.#valueFirst(not);
  }

  #residence(): boolean {
    this.#take();
    this.#require("(");
    if (this.#next.kind !== "string") this.#expected("a port name in double quotes");
    this.#value(undefined);
    this.#require(")");
    return true;
  }

  #fieldFirst(not: Token | undefined): boolean {
    const operand = this.#operand();
    if (RELATIONS.includes(this.#next.text)) {
      const relation = this.#relation(not);
      return this.#compare(operand, relation, this.#values(operand));
    }
    const { token, field, bits } = operand;
    if (field === undefined) {
      // A newer OVN can have more functions too.
      if (this.#skip("(")) while (!this.#skip(")")) this.#value(undefined);
      return true;
    }
    if (field.kind === "port" || (bits > 1 && !this.#isNegated)) {
      if (!ENDS.includes(this.#next.text)) this.#expected('a comparison such as "=="');
      refuse(token, `${token.text} needs a comparison, such as ${token.text} ${bits > 1 ? "!= 0" : '== "NAME"'}`);
    }
    return this.#compare(operand, { ...token, text: "!=" }, { items: [{ token, constant: ZERO }], hasBraces: false });
  }

  #valueFirst(not: Token | undefined): boolean {
    const start = this.#next;
    const { text } = start;
    const values = this.#values(undefined);
    if ((text === "0" || text === "1") && !RELATIONS.includes(this.#next.text)) return true;
    if (start.kind === "string" && this.#next.kind === "end")
      refuse(start, "a string is not a condition; remove the quotes around it");
    if (ENDS.includes(this.#next.text))
      refuse(start, "a value needs a field; write several values as a set, such as tcp.dst == {80, 443}");
    const first = this.#relation(not);
    const operand = this.#operand();
    const canMatch = this.#compare(operand, first, values);
    if (!RELATIONS.includes(this.#next.text)) return canMatch;
    const second = this.#take();
    if (!/^(?:<<|>>)$/.test(first.text.charAt(0) + second.text.charAt(0)))
      refuse(second, "a range must have the form LOW <= FIELD <= HIGH, or HIGH >= FIELD >= LOW");
    return this.#compare(operand, second, this.#values(operand));
  }

  #relation(not: Token | undefined): Token {
    if (!RELATIONS.includes(this.#next.text)) this.#expected('a comparison such as "=="');
    if (not !== undefined) refuse(not, '"!" needs parentheses around a comparison, as in !(a == b)');
    return this.#take();
  }

  #operand(): Operand {
    if (this.#next.kind !== "name" && this.#next.kind !== "template") this.#expected("a field");
    const token = this.#take();
    const { text } = token;
    const field = FIELDS.get(text);
    if (field === undefined && token.kind === "name" && !hasUnknownFields(this.#scope.version))
      refuse(token, `${excerptOf(text)} is not a field; ${hintForField(token)}`);
    const absence = whyAbsent(text, this.#scope.version);
    if (absence !== undefined) refuse(token, absence);
    const bracket = this.#next;
    if (!this.#skip("[")) return { token, field, bits: field?.bits ?? 0 };
    const low = this.#bit();
    const high = this.#skip("..") ? this.#bit() : low;
    this.#require("]");
    const bits = high - low + 1;
    if (low > high) refuse(bracket, `the lower bit comes first; write [${high}..${low}]`);
    if (field?.kind === "port" || (field?.kind === "nominal" && bits !== field.bits))
      refuse(bracket, `OVN cannot select bits of ${text}; compare the whole field`);
    if (field !== undefined && high >= field.bits) refuse(bracket, `${text} has only the bits 0 to ${field.bits - 1}`);
    return { token, field, bits };
  }

  #bit(): number {
    if (!/^(?:0|[1-9]\d*)$/.test(this.#next.text)) this.#expected("the number of a bit", "write [3] or [0..7]");
    return Number(this.#take().text);
  }

  #values(operand: Operand | undefined): Values {
    const brace = this.#next;
    if (!this.#skip("{")) return { items: [this.#value(operand)], hasBraces: false };
    if (this.#next.text === "}") refuse(brace, "a set cannot be empty; leave the rule out, or use an address set");
    const items: Value[] = [];
    do {
      if (ENDS.includes(this.#next.text)) refuse(brace, 'this "{" is not closed; add the "}"');
      items.push(this.#value(operand));
      this.#skip(",");
    } while (!this.#skip("}"));
    return { items, hasBraces: true };
  }

  #value(operand: Operand | undefined): Value {
    const token = this.#next;
    const { kind, text } = token;
    const hasDashes = text.length === 2 && this.#tokens[this.#position + 1]?.text === "-";
    if (operand?.bits === 48 && (hasDashes || /^\p{AHex}{4}(?:\.\p{AHex}{4}){2}$/u.test(text)))
      refuse(token, "write a MAC address with colons, such as 02:00:00:00:00:01");
    if (kind === "number") {
      if (operand?.field?.kind === "port") checkType(operand.token.text, operand.field, token);
      const constant = readConstant(text);
      return typeof constant === "string" ? refuse(token, constant) : { token: this.#take(), constant };
    }
    if (kind === "set" || kind === "group") this.#checkReference(token);
    else if (kind === "string" && !hasValidEscapes(text))
      refuse(token, "this string has an invalid escape; write \\\\ for \\");
    else if (kind !== "string" && kind !== "template") this.#expected("a value", this.#hintForValue(operand));
    return { token: this.#take() };
  }

  #hintForValue(operand: Operand | undefined): string | undefined {
    const { kind, text } = this.#next;
    if (text === "(") return "write a set in braces, such as {80, 443}";
    if (kind !== "name") return hintForToken(this.#next);
    if (operand?.field?.kind === "port")
      return this.#scope.has(`@${text}`) ? `write @${text} for the port group` : "put a port name in double quotes";
    if (FIELDS.has(text))
      return FIELDS.get(text)?.bits === 1 ? `write ${text} instead of the comparison` : "OVN cannot compare two fields";
    return this.#scope.has(`$${text}`) ? `write $${text} for an address set` : "write a number or an address";
  }

  #checkReference(token: Token): void {
    const { kind, text, start } = token;
    const what = kind === "set" ? "address set" : "port group";
    const following = this.#tokens[this.#position + 1];
    if (following?.text === "-" && following.start === start + text.length)
      refuse(following, `a match cannot name a set or group with "-" in its name; rename the ${what} with "_"`);
    if (!this.#scope.has(text))
      refuse(token, `there is no ${what} ${text.slice(1)}; ${hintForReference(text, this.#scope.references())}`);
  }

  #compare({ token: { text: name }, field, bits }: Operand, relation: Token, { items, hasBraces }: Values): boolean {
    if (field === undefined) return true;
    const isOrder = relation.text !== "==" && relation.text !== "!=";
    if (isOrder && field.kind !== "ordinal") refuse(relation, `${name} has no order; compare it with "=="`);
    if (isOrder && hasBraces) refuse(relation, 'a set has no order; compare it with "==" or "!="');
    const isEquality = (relation.text === "==") !== this.#isNegated;
    for (const [index, value] of items.entries()) {
      const { token, constant } = value;
      const width = token.kind === "set" ? this.#scope.widthOf(token.text) : constant?.bits;
      const isEmptySet = token.kind === "set" && width === 0;
      // OVN takes the type of a list from the values that follow an empty address set.
      if (!isEmptySet || index === items.length - 1) checkType(name, field, token);
      if (width !== undefined && width > field.bits) refuse(token, whyTooWide(name, field, value, width));
      const addresses = isOrder && token.kind === "set" ? this.#scope.addressesOf(token.text) : [];
      if (isOrder && (isEmptySet || constant?.isMasked || !haveOrder(addresses, bits === field.bits)))
        refuse(relation, `${token.text} has no order; compare it with "==" or "!="`);
      if (field.kind === "protocol" && constant !== undefined && (constant.value === 1n) !== isEquality)
        refuse(token, `OVN cannot negate ${name}; ${INSTEAD_OF_NEGATION}`);
    }
    if ((field.kind === "nominal" || field.kind === "port") && !isEquality)
      refuse(relation, `OVN can test ${name} only for equality; ${INSTEAD_OF_NEGATION}`);
    return !items.every(({ token }) => this.#emptyGroups.includes(token.text));
  }
}

const INSTEAD_OF_NEGATION = "handle the exception in a rule with a higher priority";

function checkType(name: string, field: Field, token: Token): void {
  const { kind, text } = token;
  const isPort = kind === "string" || kind === "group";
  if (kind === "template" || isPort === (field.kind === "port")) return;
  if (!isPort) refuse(token, `${name} needs a port name in double quotes, or a port group such as @web`);
  const addresses = `$${text.slice(1)}_ip${field.bits === 128 ? 6 : 4}`;
  const remedy = kind === "group" ? `write ${addresses} for the addresses of the port group` : "remove the quotes";
  refuse(token, `${name} needs a number or an address; ${remedy}`);
}

function whyTooWide(name: string, { bits }: Field, { token, constant }: Value, width: number): string {
  // With only the other field, the rule would parse, but no longer match the IPv4 addresses of the set.
  const addresses = constant === undefined ? "IPv6 addresses, in a set of their own" : "IPv6";
  const remedy = name.startsWith("ip4.") && width === 128 ? `; use ${name.replace("4", "6")} for ${addresses}` : "";
  if (constant?.form === "decimal") return `${token.text} is too large; ${name} is at most ${2n ** BigInt(bits) - 1n}`;
  const what = constant === undefined ? `an address in ${token.text}` : token.text;
  return `${name} has ${bits} bits, but ${what} has ${width}${remedy}`;
}

function excerptOf(text: string): string {
  return JSON.stringify(text.length > 40 ? `${text.slice(0, 40)}…` : text);
}
