import { UNTESTED_SIZE } from '../../results/words/describe-sizes.js';
import type { TargetSystem } from './target.js';

/** The smallest even cluster that survives the loss of a node. */
const USUAL = 4;

/** With traitors, the common mistake is a quorum of 2f + 1 at any size. That is half of six nodes. */
const WITH_TRAITORS = 6;

/** The size of the cluster that the campaign splits in half. Undefined if it may have no even size. */
export function evenSizeOf(target: TargetSystem): number | undefined {
  const preferred = preferredSizeOf(target);
  if (target.unstartedSizes.has(preferred)) return undefined;
  return [preferred, target.plain(0).nodes, 2].find((nodes) => nodes % 2 === 0 && !target.whyForbidsSize(nodes));
}

/** The entry of `leftOut` for a campaign that may have no even size, or none. A single server has no quorum to test. */
export function untestedEvenSize(target: TargetSystem): string[] {
  if (evenSizeOf(target) !== undefined || target.system.mostNodes === 1) return [];
  return [`${UNTESTED_SIZE}an even size, split in half (${target.whyForbidsSize(preferredSizeOf(target))})`];
}

function preferredSizeOf(target: TargetSystem): number {
  const { leastNodes = 1 } = target.system;
  if (target.mostFaulty() && target.sizes().includes(WITH_TRAITORS)) return WITH_TRAITORS;
  return Math.max(USUAL, leastNodes + (leastNodes % 2));
}
