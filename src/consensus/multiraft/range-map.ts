import type { GroupId, SlotRange } from '../../core/history/multiraft/steps.js';
import { invariant } from '../../core/kernel/errors.js';
import { hash32 } from '../../core/kernel/hash.js';

/** Number of slots. A key's slot is a hash of the key, so any set of keys spreads evenly over the ranges. */
export const SLOTS = 65_536;

export function slotOf(key: string): number {
  return hash32(key) % SLOTS;
}

/** A range from `from` up to the next range's `from`, and the group that serves it. */
export interface MappedRange {
  readonly from: number;
  readonly group: GroupId;
}

/** A range on its way to another group. */
export interface Move extends SlotRange {
  /** Identifies the move: the version that the map had once the move began. */
  readonly id: number;
  readonly source: GroupId;
  readonly target: GroupId;
}

/** Which group serves which slots. Every change makes a new version. Immutable. */
export interface RangeMap {
  readonly version: number;
  /** Sorted. The first begins at 0. */
  readonly ranges: readonly MappedRange[];
  /** Only one range moves at a time. Until the move is finished, `ranges` names the old group. */
  readonly move?: Move;
}

/** The map of a new cluster: `groups` ranges of equal length, one for each group. */
export function initialMap(groups: number): RangeMap {
  const ranges = Array.from({ length: groups }, (_, index) => ({
    from: Math.floor((index * SLOTS) / groups),
    group: groupName(index + 1),
  }));
  return { version: 1, ranges };
}

export function groupName(number: number): GroupId {
  return `g${number}`;
}

export function groupOf(map: RangeMap, slot: number): GroupId {
  const range = map.ranges.findLast(({ from }) => from <= slot);
  invariant(range, () => `no range has slot ${slot}`);
  return range.group;
}

/** Lists the ranges of a map, each with its exclusive end `to`, which the map itself does not store. */
export function rangesOf({ ranges }: RangeMap): (SlotRange & { readonly group: GroupId })[] {
  return ranges.map(({ from, group }, index) => ({ from, to: ranges[index + 1]?.from ?? SLOTS, group }));
}
