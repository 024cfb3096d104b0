import { count, grouped } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';

/** Says how often a known bug took effect. If it never did, the verdict says little about it. */
export function describeBugEffects(effects: Readonly<Record<NodeId, number>>): string {
  const total = Object.values(effects).reduce((sum, times) => sum + times, 0);
  if (total === 0) return 'The known bug never took effect.';
  const where = Object.entries(effects)
    .filter(([, times]) => times > 0)
    .map(([node, times]) => `${grouped(times)} on ${node}`);
  return `The known bug took effect ${count(total, 'time')}: ${where.join(', ')}.`;
}
