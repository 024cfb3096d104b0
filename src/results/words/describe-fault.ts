import { describeOptions } from '../../core/contracts/upgrades.js';
import { formatDuration } from '../../core/kernel/units.js';
import type { Fault, Link } from '../../core/ports/faults.js';
import { twinOf } from '../../core/ports/traitors.js';

/**
 * What a fault does, without its kind: "n1 n2 | n3 n4 n5" for a cut, "n2 by −12.3 s" for a clock jump.
 *
 * @param copied the traitors whose twins are machines with names of their own, and no scripts
 */
export function describeFault(fault: Fault, copied?: ReadonlySet<string>): string {
  switch (fault.kind) {
    case 'pause':
      return `${fault.oneThread ? 'one thread of ' : ''}${fault.nodes.join(' ')}`;
    case 'kill':
      return `${fault.nodes.join(' ')}${fault.graceMs === undefined ? '' : ', gracefully'}`;
    case 'disk-full':
    case 'disk-unreadable':
    case 'bit-flip':
      return fault.nodes.join(' ');
    case 'power':
      return `${fault.nodes.join(' ')}${fault.damage?.length ? `, with damage: ${fault.damage.join(', ')}` : ''}`;
    case 'disk-slow':
      return `${fault.nodes.join(' ')}: ${fault.byMs} ms for each sync`;
    case 'disk-error':
      return `${fault.nodes.join(' ')}: ${fault.error} at ${fault.call} ${fault.nth}${fault.dropsPages ? ', whose pages are dropped' : ''}`;
    case 'slow-apply':
      return `${fault.nodes.join(' ')}: ${fault.byMs} ms for each call`;
    case 'reset':
      return `${describeLinks(fault.links)}: at ${fault.moment} ${fault.nth}`;
    case 'clock-jump':
      return `${fault.nodes.join(' ')} by ${signed(fault.byMs)}`;
    case 'clock-rate':
      return `${fault.nodes.join(' ')} at ${fault.rate}×`;
    case 'transfer-leadership':
      return `to ${fault.nodes[0]}`;
    case 'remove-member':
      return `${fault.nodes.join(' ')}${fault.staysAt ? `, held at ${fault.staysAt}` : ''}${fault.wipe ? ', to return without data' : ''}`;
    case 'maintenance':
      return `${fault.nodes.join(' ')}: ${fault.action}`;
    case 'upgrade':
      return `${fault.nodes.join(' ')} to ${describeOptions(fault.options)}`;
    case 'byzantine': {
      if (fault.behaviour === 'amnesia') return `${fault.nodes.join(' ')}: amnesia`;
      if (fault.behaviour === 'twin' && fault.nodes.some((node) => copied?.has(node)))
        return `${fault.nodes.join(' ')}: twin ${fault.nodes.map(twinOf).join(' ')} for ${fault.against.join(' ') || 'no node'}`;
      const against = fault.against.length > 0 ? ` against ${fault.against.join(' ')}` : '';
      return `${fault.nodes.join(' ')}: ${fault.behaviour}${against}`;
    }
    case 'late-requests':
      return `${fault.nodes.join(' ')}: ${percent(fault.probability)} by ${fault.byMs} ms`;
    case 'cut':
      if (fault.step !== undefined) return `for the step "${fault.step}"`;
      return `${describeLinks(fault.links)}${fault.breaksAfterMs === undefined ? '' : `, with early breaks after ${fault.breaksAfterMs} ms`}`;
    case 'delay':
      return `${describeLinks(fault.links)}: ${fault.meanMs} ± ${fault.jitterMs} ms`;
    case 'loss':
    case 'duplicate':
      return `${describeLinks(fault.links)}: ${percent(fault.probability)}`;
    case 'reorder':
      return `${describeLinks(fault.links)}: ${percent(fault.probability)} by ${fault.byMs} ms`;
  }
}

/** "all links", "n1 | n2 n3" for two groups, "n1 → n2 n3" for one direction, else the single links. */
export function describeLinks(links: readonly Link[]): string {
  const { has, nodes } = graphOf(links);
  // Two nodes are seldom the whole cluster.
  if (nodes.length !== 2 && links.length === nodes.length * (nodes.length - 1)) return 'all links';
  const symmetric = links.every(({ from, to }) => has.has(`${to} ${from}`));
  if (symmetric) {
    const groups = partitionSidesOf(links);
    if (groups) return groups.map((group) => group.join(' ')).join(' | ');
    const parts = partsOf(links);
    if (parts) return parts.map((part) => part.join(' ')).join(' | ');
    const pairs = links.filter(({ from, to }) => compareNodeNames(from, to) < 0);
    return pairs.map(({ from, to }) => `${from}–${to}`).join(', ');
  }
  const senders = [...new Set(links.map(({ from }) => from))].sort(compareNodeNames);
  const receivers = [...new Set(links.map(({ to }) => to))].sort(compareNodeNames);
  if (senders.length * receivers.length === links.length) return `${senders.join(' ')} → ${receivers.join(' ')}`;
  return links.map(({ from, to }) => `${from}→${to}`).join(', ');
}

/** The two sides of a complete cut between two groups, the smaller first. Undefined for other sets of links. */
export function partitionSidesOf(links: readonly Link[]): [string[], string[]] | undefined {
  const { has, nodes } = graphOf(links);
  const [first] = nodes;
  if (first === undefined) return undefined;
  const other = nodes.filter((node) => has.has(`${first} ${node}`));
  const own = nodes.filter((node) => !other.includes(node));
  const complete = own.every((a) => other.every((b) => has.has(`${a} ${b}`) && has.has(`${b} ${a}`)));
  if (!complete || has.size !== own.length * other.length * 2) return undefined;
  return own.length <= other.length ? [own, other] : [other, own];
}

/** The groups of a cut that separates several groups completely. Undefined for other sets of links. */
function partsOf(links: readonly Link[]): string[][] | undefined {
  const { has, nodes } = graphOf(links);
  const partOf = (node: string) => nodes.filter((other) => !has.has(`${node} ${other}`));
  const parts = [...new Map(nodes.map((node) => [partOf(node).join(), partOf(node)])).values()];
  return parts.flat().length === nodes.length ? parts : undefined;
}

function graphOf(links: readonly Link[]): { has: ReadonlySet<string>; nodes: string[] } {
  const has = new Set(links.map(({ from, to }) => `${from} ${to}`));
  return { has, nodes: [...new Set(links.flatMap(({ from, to }) => [from, to]))].sort(compareNodeNames) };
}

/** Orders node names by their numbers: "n10" after "n9". */
export function compareNodeNames(a: string, b: string): number {
  return a.localeCompare(b, 'en', { numeric: true });
}

function signed(milliseconds: number): string {
  return `${milliseconds < 0 ? '−' : '+'}${formatDuration(Math.abs(milliseconds) * 1000)}`;
}

function percent(probability: number): string {
  return `${Number((probability * 100).toFixed(1))} %`;
}
