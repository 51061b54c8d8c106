/**
 * Lets plain JavaScript read a row's map like an object, and its set like an array. Otherwise `row.external_ids.owner` and
 * `row.ports.length` would be `undefined`, and a clean-up job that tests them would take every row for foreign or empty.
 */

/** Returns what an object or array with the same content has under this name. */
type Read<Collection> = (collection: Collection, name: string) => unknown;

export const readEntry: Read<ReadonlyMap<unknown, unknown>> = (map, name) => map.get(name);

/** A row's set never changes, so a loop over its indexes needs only one copy. */
const arrays = new WeakMap<ReadonlySet<unknown>, readonly unknown[]>();

export const readElement: Read<ReadonlySet<unknown>> = (set, name) => {
  if (name === "length") return set.size;
  if (!/^\d+$/.test(name)) return undefined;
  if (!arrays.has(set)) arrays.set(set, [...set]);
  return arrays.get(set)?.[Number(name)];
};

/**
 * Makes `read` answer for the properties that the instances of a class do not have, and `refuse` for assignments to them. A proxy
 * behind the prototype does that. The inherited members are copied in front of it, so that they stay as fast as before.
 */
export function answerOtherProperties<Collection extends object>(
  prototype: Collection,
  read: Read<Collection>,
  refuse: () => never,
): void {
  const builtIn: object = Object.getPrototypeOf(prototype);
  Object.defineProperties(prototype, {
    ...Object.getOwnPropertyDescriptors(builtIn),
    ...Object.getOwnPropertyDescriptors(prototype),
  });
  const fallback = new Proxy(Object.create(builtIn) as object, {
    get(target, name, receiver) {
      // Tools also ask the prototypes themselves, which have no content.
      const isInstance = Object.prototype.isPrototypeOf.call(prototype, receiver) && !Object.hasOwn(receiver, "toJSON");
      return typeof name === "symbol" || name in target || !isInstance
        ? Reflect.get(target, name, receiver)
        : read(receiver as Collection, name);
    },
    set: refuse,
  });
  Object.setPrototypeOf(prototype, fallback);
}
