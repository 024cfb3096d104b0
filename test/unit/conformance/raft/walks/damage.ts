import { nodeIds } from '../../../../../src/core/kernel/ids.js';
import type { Random } from '../../../../../src/core/kernel/random.js';
import type { TraceLine } from '../../../../support/partial-traces.js';

/** Fields that identify a line, and are never damaged. */
const KEPT = ['kind', 'timeUs', 'node', 'name', 'type', 'how', 'data'];

/**
 * Damages one event of the trace: changes one of its values, drops it, or repeats it later. Rare kinds of events are
 * chosen as often as common ones.
 */
export function damage(
  lines: readonly TraceLine[],
  servers: number,
  random: Random,
): { lines: TraceLine[]; what: string } {
  const kindOf = ({ name, message }: TraceLine) => `${name}${message ? ` ${(message as TraceLine).type}` : ''}`;
  const kind = random.pick([...new Set(lines.map(kindOf))]);
  const position = random.pick([...lines.keys()].filter((each) => kindOf(lines[each] as TraceLine) === kind));
  const line = lines[position] as TraceLine;
  switch (random.pick(['drop', 'insert', 'change', 'change', 'change'])) {
    case 'drop':
      return { lines: lines.toSpliced(position, 1), what: `drop ${kind}` };
    case 'insert': {
      const later = random.int(position, Math.min(lines.length - 1, position + 60));
      const { timeUs } = lines[later] as TraceLine;
      return { lines: lines.toSpliced(later + 1, 0, { ...line, timeUs }), what: `insert ${kind}` };
    }
    default: {
      const [path, value] = random.pick(leaves(line, []));
      const other = (): unknown => {
        if (typeof value === 'boolean') return !value;
        if (typeof value === 'number') return value <= 1 ? Math.max(1, value + 1) : value + random.pick([-1, 1]);
        return random.pick(nodeIds(servers));
      };
      const what = `change ${kind}.${path.filter((key) => Number.isNaN(Number(key))).at(-1)}`;
      return { lines: lines.with(position, replaced(line, path, other()) as TraceLine), what };
    }
  }
}

function leaves(value: unknown, path: readonly string[]): [path: readonly string[], value: unknown][] {
  if (typeof value !== 'object' || value === null) return value === undefined ? [] : [[path, value]];
  return Object.entries(value).flatMap(([key, part]) => (KEPT.includes(key) ? [] : leaves(part, [...path, key])));
}

function replaced(value: unknown, [key, ...rest]: readonly string[], leaf: unknown): unknown {
  if (key === undefined) return leaf;
  const part = replaced((value as TraceLine)[key], rest, leaf);
  return Array.isArray(value) ? value.with(Number(key), part) : { ...(value as TraceLine), [key]: part };
}
