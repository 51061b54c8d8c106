/** Constraints of atoms, with the messages of ovsdb-server. References are checked when a transaction commits. */
import type { Atom, BaseType, ColumnType, Datum } from "@ovnha/client/core";
import { atomText } from "@ovnha/client/internal";
import { constraintViolation } from "../error.ts";
import { isScalar } from "./datum.ts";

/** @throws OperationError "constraint violation" */
export function checkAtom(atom: Atom, base: BaseType): void {
  const { type } = base;
  if (base.enum !== undefined) {
    if (base.enum.includes(atom)) return;
    const allowed = base.enum.map((each) => atomText(type, each)).join(", ");
    throw constraintViolation(`${atomText(type, atom)} is not one of the allowed values ([${allowed}])`);
  }
  if (type === "integer") checkRange(atom as number, base.minInteger, base.maxInteger, base);
  else if (type === "real") checkRange(atom as number, base.minReal, base.maxReal, base);
  else if (type === "string") checkLength(atom as string, base);
}

function checkRange(
  atom: number,
  min: number | bigint | undefined,
  max: number | bigint | undefined,
  base: BaseType,
): void {
  if ((min === undefined || atom >= min) && (max === undefined || atom <= max)) return;
  const text = (value: number | bigint): string => atomText(base.type, value);
  if (min === undefined)
    throw constraintViolation(`${text(atom)} is greater than maximum allowed value ${text(max as number)}`);
  if (max === undefined) throw constraintViolation(`${text(atom)} is less than minimum allowed value ${text(min)}`);
  throw constraintViolation(`${text(atom)} is not in the valid range ${text(min)} to ${text(max)} (inclusive)`);
}

function checkLength(text: string, { minLength = 0, maxLength }: BaseType): void {
  if (minLength === 0 && maxLength === undefined) return;
  let length = 0;
  for (const _character of text) length++;
  if (length < minLength)
    throw constraintViolation(`"${text}" length ${length} is less than minimum allowed length ${minLength}`);
  if (maxLength !== undefined && length > maxLength)
    throw constraintViolation(`"${text}" length ${length} is greater than maximum allowed length ${maxLength}`);
}

/** @throws OperationError "constraint violation" */
export function checkDatum({ keys, values }: Datum, type: ColumnType): void {
  for (const key of keys) checkAtom(key, type.key);
  if (type.value !== undefined) for (const value of values ?? []) checkAtom(value, type.value);
}

/** @throws OperationError "constraint violation" */
export function checkSize({ keys: { length } }: Datum, type: ColumnType): void {
  if (length < type.min || length > type.max)
    throw constraintViolation(`Attempted to store ${length} elements in ${typeInEnglish(type)}.`);
}

/** "set of up to 3 integers": the type as ovsdb-server words it in its errors. */
export function typeInEnglish(type: ColumnType): string {
  const { key, value, min, max } = type;
  if (isScalar(type)) return key.type;
  const isUnlimited = max === Number.POSITIVE_INFINITY;
  const size = isUnlimited
    ? min === 0
      ? " of"
      : ` of ${min} or more`
    : min === 0
      ? ` of up to ${max}`
      : ` of ${min} to ${max}`;
  return value === undefined ? `set${size} ${key.type}s` : `map${size} (${key.type}, ${value.type}) pairs`;
}
