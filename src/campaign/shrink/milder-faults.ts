import { breaksConnectionsEarly, type Fault, type Link, stopsGracefully } from '../../core/ports/faults.js';

/**
 * Delays are not halved below this value, because they would be indistinguishable from the simulator's normal delays.
 */
const SHORTEST_MS = 10;

/**
 * Variants of the fault on fewer nodes or links, with half its delay, or with less damage. A cut keeps all its links,
 * because a story describes it by its sides.
 */
export function milderVariantsOf(fault: Fault): Fault[] {
  return [...narrower(fault), ...shorter(fault), ...lessDamaging(fault)];
}

/**
 * A score that is lower for each milder variant of a fault. It is scaled down, so that the shrinker prefers fewer
 * faults to milder ones.
 */
export function strengthOf(fault: Fault): number {
  const reach = 'nodes' in fault ? fault.nodes.length : fault.links.length;
  const damage =
    fault.kind === 'power'
      ? (fault.damage?.length ?? 0)
      : Number(breaksConnectionsEarly(fault) || stopsGracefully(fault));
  return (Math.log2(1 + reach) + damage + Math.log2(1 + delayMsOf(fault))) / 20;
}

function narrower(fault: Fault): Fault[] {
  if ('links' in fault) {
    if (fault.kind === 'cut') return [];
    const parts = [...linksBy('from', fault.links), ...linksBy('to', fault.links)];
    return parts.filter(({ length }) => length < fault.links.length).map((links) => ({ ...fault, links }));
  }
  // Keep all nodes of a membership change or an upgrade. The members and their versions decide whether a correct
  // cluster tolerates the later faults.
  if (fault.nodes.length === 1 || fault.kind === 'remove-member' || fault.kind === 'upgrade') return [];
  return fault.nodes.map((_, at) => ({ ...fault, nodes: fault.nodes.toSpliced(at, 1) }) as Fault);
}

function linksBy(end: keyof Link, links: readonly Link[]): Link[][] {
  return [...new Set(links.map((link) => link[end]))].map((node) => links.filter((link) => link[end] === node));
}

function shorter(fault: Fault): Fault[] {
  const halfMs = Math.floor(delayMsOf(fault) / 2);
  if (halfMs < SHORTEST_MS) return [];
  if (fault.kind === 'delay') return [{ ...fault, meanMs: halfMs, jitterMs: Math.floor(fault.jitterMs / 2) }];
  return 'byMs' in fault ? [{ ...fault, byMs: halfMs }] : [];
}

function lessDamaging(fault: Fault): Fault[] {
  if (fault.kind === 'cut' && breaksConnectionsEarly(fault)) return [{ kind: 'cut', links: fault.links }];
  // A story then has a graceful stop only if the shutdown matters.
  if (stopsGracefully(fault)) return [{ kind: 'kill', nodes: fault.nodes }];
  if (fault.kind !== 'power' || !fault.damage?.length) return [];
  const { damage, ...plain } = fault;
  return [plain, ...(damage.length > 1 ? damage.map((_, at) => ({ ...plain, damage: damage.toSpliced(at, 1) })) : [])];
}

function delayMsOf(fault: Fault): number {
  if (fault.kind === 'delay') return fault.meanMs;
  return 'byMs' in fault && fault.kind !== 'clock-jump' ? fault.byMs : 0;
}
