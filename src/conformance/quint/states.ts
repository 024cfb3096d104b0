import type { Value } from './values.js';

/** The value of each variable, in the order of the evaluator's `variables`. Empty before `init`. */
export type State = readonly Value[];

/**
 * A node of the tree in which Immutable.js stores a map. An updated map shares all but a few nodes with the old one, so
 * the nodes' hashes can be cached.
 */
interface TreeNode {
  readonly nodes?: readonly (TreeNode | undefined)[];
  readonly entries?: readonly Entry[];
  readonly entry?: Entry;
}
type Entry = readonly [Value, Value];

/** The internal fields of Quint's values, for each kind of value. */
interface Inside {
  readonly set?: { readonly _map?: { readonly _root?: TreeNode } };
  readonly map?: { readonly _root?: TreeNode; values(): Iterable<Value> };
  readonly list?: { readonly size: number; takeLast(elements: number): Iterable<Value> };
}

/** Only this many elements at the end of a list are hashed. */
const LIST_END = 32;
const known = new WeakMap<object, number>();

export function isSameState(one: State, other: State): boolean {
  return one.every((value, index) => value === other[index] || value.equals(other[index]));
}

/**
 * Hashes a state in time proportional to what changed since the previous state. Quint's own hash would take time
 * proportional to the whole size of each changed set or map.
 */
export function hashOf(values: Iterable<Value>): number {
  let hash = 0;
  for (const value of values) hash = mixed(hash, hashOfValue(value));
  return hash;
}

function hashOfValue(value: Value): number {
  const { set, map, list } = value as Inside;
  const root = set?._map?._root ?? map?._root;
  if (root !== undefined) return hashOfNode(root);
  if (list !== undefined) return mixed(list.size, hashOf(list.takeLast(LIST_END)));
  return map === undefined ? value.hashCode() : hashOf(map.values());
}

/** Sums the entries' hashes, so that the shape of the tree does not matter. */
function hashOfNode(node: TreeNode): number {
  let hash = known.get(node);
  if (hash !== undefined) return hash;
  hash = 0;
  for (const entry of node.entries ?? (node.entry ? [node.entry] : [])) hash = (hash + hashOf(entry)) | 0;
  for (const child of node.nodes ?? []) if (child !== undefined) hash = (hash + hashOfNode(child)) | 0;
  known.set(node, hash);
  return hash;
}

function mixed(hash: number, next: number): number {
  const product = Math.imul(Math.imul(hash, 31) + next + 1, 0x9e3779b1);
  return product ^ (product >>> 15);
}
