import type { ProtocolStatus } from '../../core/contracts/protocol.js';
import type { GroupId } from '../../core/history/multiraft/steps.js';
import type { RangeMap } from './range-map.js';

export function nodeMetrics({ version, ranges, move }: RangeMap, groupsLed: number): Record<string, number> {
  return {
    multiraft_map_version: version,
    multiraft_ranges: ranges.length,
    multiraft_moves_in_progress: move === undefined ? 0 : 1,
    multiraft_groups_led: groupsLed,
  };
}

/** Raft's metrics of each group, with the group as a label. */
export function groupMetrics(groups: readonly (readonly [GroupId, ProtocolStatus])[]): Record<string, number> {
  const labelled = groups.flatMap(([group, { metrics }]) =>
    Object.entries(metrics).map(([name, value]): [string, number] => {
      const brace = name.indexOf('{');
      return [
        brace < 0 ? `${name}{group="${group}"}` : `${name.slice(0, brace)}{group="${group}",${name.slice(brace + 1)}`,
        value,
      ];
    }),
  );
  return Object.fromEntries(labelled);
}
