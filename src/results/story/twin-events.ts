import type { TwinLifetime, TwinReachPeriod } from '../../core/history/twins.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import type { Micros } from '../../core/kernel/units.js';
import { twinOf } from '../../core/ports/traitors.js';
import { listNodes, nodesWithVerb, type StoryEvent, UNCONFIRMED } from './story-event.js';

/** A sentence about one traitor, which others may share. */
interface Step {
  readonly timeUs: Micros;
  readonly node: NodeId;
  tell(nodes: readonly NodeId[]): string;
}

/** When twins start and end, and who reaches which. Traitors that do the same at the same time share a sentence. */
export function twinEvents(lives: readonly TwinLifetime[]): StoryEvent[] {
  const shared = new Map<string, { step: Step; nodes: NodeId[] }>();
  for (const step of lives.flatMap(stepsOf))
    getOrAdd(shared, `${step.timeUs} ${step.tell([])}`, () => ({ step, nodes: [] })).nodes.push(step.node);
  return [...shared.values()].map(({ step, nodes }) => ({ timeUs: step.timeUs, text: step.tell(nodes) }));
}

function stepsOf({ node, sides, toUs, confirmed, endsEarly }: TwinLifetime): Step[] {
  const start = (nodes: readonly NodeId[]) =>
    nodes.length === 1
      ? `${twins(nodes)}, a twin of ${listNodes(nodes)}, starts from a copy of its disk`
      : `${twins(nodes)}, twins of ${listNodes(nodes)}, start from copies of their disks`;
  const haveEnded = (nodes: readonly NodeId[]) =>
    nodesWithVerb(nodes.map(twinOf), 'has ended by itself', 'have ended by themselves');
  const restart = (nodes: readonly NodeId[]) =>
    `${haveEnded(nodes)}, and ${nodes.length === 1 ? 'starts again from a new copy of the disk' : 'start again from new copies of the disks'}`;
  const end = (nodes: readonly NodeId[]) =>
    `${endsEarly ? haveEnded(nodes) : nodesWithVerb(nodes.map(twinOf), 'ends', 'end')}, and all nodes reach ${listNodes(nodes)} again`;
  const caveat = confirmed ? '' : UNCONFIRMED;
  const change = ({ isRestart }: TwinReachPeriod, nodes: readonly NodeId[]) =>
    isRestart ? restart(nodes) : 'the sides change';
  return [
    ...sides.map(
      (each, index): Step => ({
        timeUs: each.fromUs,
        node,
        tell: (nodes) => `${index === 0 ? start(nodes) + caveat : change(each, nodes)}: ${whoReaches(each, nodes)}`,
      }),
    ),
    ...(toUs === null ? [] : [{ timeUs: toUs, node, tell: end }]),
  ];
}

/** "n2 and n3 reach n1′, and n4 reaches n1" */
function whoReaches({ withTwin, withOriginal }: TwinReachPeriod, nodes: readonly NodeId[]): string {
  const reach = (side: readonly NodeId[]) =>
    side.length === 0 ? 'no other node reaches' : nodesWithVerb(side, 'reaches', 'reach');
  return `${reach(withTwin)} ${twins(nodes)}, and ${reach(withOriginal)} ${listNodes(nodes)}`;
}

function twins(nodes: readonly NodeId[]): string {
  return listNodes(nodes.map(twinOf));
}
