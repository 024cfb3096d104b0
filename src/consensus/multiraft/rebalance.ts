import type { GroupId, SlotRange } from '../../core/history/multiraft/steps.js';
import type { Random } from '../../core/kernel/random.js';
import type { MapCommand } from './commands.js';
import { groupName, type RangeMap, rangesOf } from './range-map.js';

type Range = SlotRange & { readonly group: GroupId };

/** Splitting stops when the groups have this many ranges on average. */
const RANGES_PER_GROUP = 3;

/**
 * Chooses the next split or move at random, so that runs cover all cases. It prefers ranges with keys. A move may go to
 * one extra group, which no node has until the first such move.
 *
 * @param slotsIn the slots of a range's keys, sorted
 */
export function chooseChange(
  map: RangeMap,
  groups: number,
  random: Random,
  slotsIn: (range: Range) => readonly number[],
): MapCommand | undefined {
  const { version } = map;
  const ranges = rangesOf(map);
  const occupied = ranges.filter((range) => slotsIn(range).length > 0);
  const range = random.pick(occupied.length > 0 ? occupied : ranges);
  if (ranges.length < groups * RANGES_PER_GROUP && random.chance(0.3)) {
    const slots = slotsIn(range);
    const slot = slots[Math.ceil(slots.length / 2)] ?? Math.floor((range.from + range.to) / 2);
    if (slot > range.from) return { type: 'split', version, slot };
  }
  const targets = Array.from({ length: groups + 1 }, (_, index) => groupName(index + 1));
  const target = random.pick(targets.filter((group) => group !== range.group));
  return { type: 'move', version, from: range.from, target };
}
