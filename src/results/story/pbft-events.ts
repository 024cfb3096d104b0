import type { TraceEvent } from '../../core/history/trace.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import type { Micros } from '../../core/kernel/units.js';
import { describeNumbers, listNodes, nodesWithVerb, type StoryEvent, splitIntoStretches } from './story-event.js';

/** How far the replicas got with one proposal of one view. */
interface Proposal {
  readonly timeUs: Micros;
  readonly view: number;
  readonly sequence: number;
  /** Whether a replica had accepted another batch for the same sequence number. */
  readonly isRival: boolean;
  readonly AcceptPrePrepare: Set<NodeId>;
  readonly Prepared: Set<NodeId>;
  readonly CommittedLocal: Set<NodeId>;
}

/**
 * The story events for view changes, and for how far each batch got. Consecutive batches that got equally far share a
 * sentence.
 */
export function pbftEvents(trace: readonly TraceEvent[]): StoryEvent[] {
  const proposals = new Map<string, Proposal>();
  const firstDigests = new Map<number, string>();
  /** Steps that several replicas take, keyed by their description. */
  const shared = new Map<string, { timeUs: Micros; one: string; nodes: NodeId[] }>();
  const share = ({ node, timeUs }: TraceEvent, verb: string, rest: string) => {
    const step = getOrAdd(shared, `${verb} ${rest}`, () => ({ timeUs, one: `${verb}s ${rest}`, nodes: [] }));
    step.nodes.push(node);
  };
  for (const event of trace) {
    switch (event.name) {
      case 'AcceptPrePrepare':
      case 'Prepared':
      case 'CommittedLocal': {
        const { timeUs, view, sequence, digest } = event;
        if (!firstDigests.has(sequence)) firstDigests.set(sequence, digest);
        const key = `${view} ${sequence} ${digest}`;
        const proposal: Proposal = proposals.get(key) ?? {
          timeUs,
          view,
          sequence,
          isRival: firstDigests.get(sequence) !== digest,
          AcceptPrePrepare: new Set(),
          Prepared: new Set(),
          CommittedLocal: new Set(),
        };
        proposals.set(key, proposal);
        proposal[event.name].add(event.node);
        break;
      }
      case 'StartViewChange':
        share(event, 'ask', `for view ${event.view}`);
        break;
      case 'EnterView':
        share(event, 'enter', `view ${event.view}`);
        break;
      case 'InstallState':
        share(event, 'install', `the state of checkpoint ${event.sequence}`);
        break;
      default:
        break;
    }
  }
  return [
    ...[...shared].map(([several, { timeUs, one, nodes }]) => ({ timeUs, text: nodesWithVerb(nodes, one, several) })),
    ...batchEvents([...proposals.values()]),
  ];
}

function batchEvents(proposals: readonly Proposal[]): StoryEvent[] {
  const inOrder = proposals.toSorted(
    (left, right) =>
      left.view - right.view || Number(left.isRival) - Number(right.isRival) || left.sequence - right.sequence,
  );
  const alike = splitIntoStretches(
    inOrder,
    (before, each) => each.sequence === before.sequence + 1 && fateOf(before, '') === fateOf(each, ''),
  );
  return alike.map(({ first, last }) => {
    const batches = describeNumbers('batch', 'batches', first.sequence, last.sequence);
    const other = first === last ? 'another ' : 'other ';
    return { timeUs: first.timeUs, text: fateOf(first, first.isRival ? other + batches : batches) };
  });
}

/** Describes how far a batch got. A phase is named only if more replicas reached it than the next phase. */
function fateOf({ view, AcceptPrePrepare, Prepared, CommittedLocal }: Proposal, batches: string): string {
  const phases = [
    { nodes: AcceptPrePrepare, verb: 'accept' },
    { nodes: Prepared, verb: 'prepare' },
    { nodes: CommittedLocal, verb: 'commit' },
  ].filter(({ nodes }, index, all) => nodes.size > 0 && listNodes(nodes) !== listNodes(all[index + 1]?.nodes ?? []));
  const [first, ...later] = phases.map(({ nodes, verb }) => nodesWithVerb(nodes, `${verb}s`, verb));
  return [`${first} ${batches} in view ${view}`, ...later].join('; ');
}
