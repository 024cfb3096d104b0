import { invariant } from './errors.js';

interface Table<Key, Item> {
  get(key: Key): Item | undefined;
  set(key: Key, item: Item): unknown;
}

/** The item with this key. If there is none, `make` makes it, and the map keeps it. */
export function getOrAdd<Key, Item>(map: Table<Key, Item>, key: NoInfer<Key>, make: () => NoInfer<Item>): Item {
  let item = map.get(key);
  if (item === undefined) {
    item = make();
    map.set(key, item);
  }
  return item;
}

/** The item with this key, which the map must have. */
export function getOrThrow<Item>(map: ReadonlyMap<string, Item>, key: string): Item {
  const item = map.get(key);
  invariant(item !== undefined, () => `no ${key} among ${[...map.keys()].join(', ')}`);
  return item;
}

/** Appends the item to the list with this key, or begins that list. */
export function appendTo<Key, Item>(lists: Table<Key, Item[]>, key: NoInfer<Key>, item: NoInfer<Item>): void {
  const list = lists.get(key);
  if (list) list.push(item);
  else lists.set(key, [item]);
}

/** `Map.groupBy`, which Node 20 lacks. Groups and their items keep their order. */
export function groupBy<Key, Item>(items: Iterable<Item>, keyOf: (item: Item) => Key): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>();
  for (const item of items) appendTo(groups, keyOf(item), item);
  return groups;
}

/** A function of a short text, such as a field's name, that keeps its first 4,000 results. */
export function memoized<Result>(compute: (text: string) => Result, longest = 100): (text: string) => Result {
  const known = new Map<string, Result>();
  return (text) => {
    let result = known.get(text);
    if (result === undefined) {
      result = compute(text);
      if (known.size < 4000 && text.length <= longest) known.set(text, result);
    }
    return result;
  };
}
