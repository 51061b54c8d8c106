/** What the argument checks know about a function. `npm run generate:signatures` derives it from the function's types. */

/** The result of `typeof`, with arrays and null as kinds of their own. */
export type ValueKind =
  "string" | "number" | "bigint" | "boolean" | "symbol" | "function" | "array" | "object" | "null" | "undefined";

/** The values that a parameter or an option accepts. An empty shape accepts all values. */
export type ValueShape = {
  readonly kinds?: readonly ValueKind[];
  /** The only strings that are accepted. */
  readonly choices?: readonly string[];
  /** The properties that an object must have. */
  readonly required?: readonly string[];
  /** The shape of an array's elements. */
  readonly items?: ValueShape;
  /** All options, if the value is an options object. */
  readonly options?: Readonly<Record<string, ValueShape>>;
  /** How to get a valid value. */
  readonly hint?: string;
};

export type CallSignature = {
  readonly name: string;
  /** The right call, such as `examine(site, options?)`. */
  readonly usage: string;
  readonly parameters: readonly (ValueShape & { readonly name: string })[];
  /** Creates the error of the function's package. */
  readonly error: (message: string, cause?: unknown) => Error;
  readonly isAsync?: boolean;
  /** The function changes data or servers, so it must not ignore a request for a dry run. */
  readonly isWriter?: boolean;
  /** The options whose silent loss could cause an unwanted write. */
  readonly safety?: readonly string[];
  /** The function rejects all unknown options itself. */
  readonly isStrict?: boolean;
  /** The methods of the returned object. */
  readonly methods?: () => readonly CallSignature[];
};
