import type { StatusEvent } from '../../core/history/events.js';
import { areMembers, type ReportedMembers } from '../../core/history/reported-members.js';
import type { Timeline } from '../../core/history/timeline.js';
import { enumerated } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { type Micros, showTime } from '../../core/kernel/units.js';
import { nodesOf } from '../../core/ports/faults.js';

interface View {
  readonly sinceUs: Micros;
  readonly members: ReportedMembers;
}

/**
 * Remembers whom each node took for the members, for the story of an outage. Healthy and connected nodes are no quorum
 * in the eyes of one that has not applied the latest change.
 */
export class MemberViews {
  private readonly views = new Map<NodeId, View[]>();

  constructor(private readonly timeline: Timeline) {}

  observe({ node, timeUs, status: { members } }: StatusEvent): void {
    if (!areMembers(members)) return;
    const views = getOrAdd(this.views, node, () => []);
    const latest = views.at(-1)?.members;
    if (!latest || !areSame(latest, members)) views.push({ sinceUs: timeUs, members });
  }

  /** Sentences on the members at this time. Empty if they have never changed. */
  describe(quorum: readonly NodeId[], all: readonly NodeId[], atUs: Micros): string[] {
    const byView = new Map<string, NodeId[]>();
    for (const node of quorum) {
      const view = this.views.get(node)?.findLast(({ sinceUs }) => sinceUs <= atUs);
      if (view) getOrAdd(byView, inWords(view.members), () => []).push(node);
    }
    const change = this.latestChange(all, atUs);
    if (change === undefined && byView.size < 2) return [];
    const reports = [...byView].map(([view, nodes]) => `${enumerated(nodes)} reported ${view}`).join('; ');
    const said =
      byView.size === 0
        ? "A node that has not applied that change may still need a quorum of the former voters. Return `members` from the adapter's `status` to see each node's view."
        : `By ${showTime(atUs)}, ${byView.size > 1 ? 'the nodes disagreed on the members: ' : ''}${reports}.`;
    return change === undefined ? [said] : [change, said];
  }

  private latestChange(all: readonly NodeId[], atUs: Micros): string | undefined {
    const spans = this.timeline.faults({ kind: 'remove-member', toUs: atUs });
    const changedUs = ({ toUs, inject }: (typeof spans)[number]): Micros => (toUs <= atUs ? toUs : inject.timeUs);
    const latest = spans.toSorted((left, right) => changedUs(left) - changedUs(right)).at(-1);
    if (!latest) return undefined;
    const changed = enumerated(nodesOf(latest.fault));
    const votersWithout = (out: typeof spans): string =>
      enumerated(all.filter((node) => !out.some(({ fault }) => nodesOf(fault).includes(node))));
    const others = spans.filter((span) => span !== latest && span.toUs > atUs);
    const [more, fewer] = [votersWithout(others), votersWithout([...others, latest])];
    const stage = latest.fault.kind === 'remove-member' && latest.fault.staysAt;
    const what =
      latest.toUs <= atUs
        ? `${changed} had been added as a voter, which changed the voters from ${fewer} to ${more}`
        : `${changed} had been ${stage === 'learner' ? 'made a learner' : stage ? 'asked to leave' : 'removed'}, which changes the voters from ${more} to ${fewer}`;
    return `At ${showTime(changedUs(latest))}, ${what}.`;
  }
}

function areSame(one: ReportedMembers, other: ReportedMembers): boolean {
  return (['voters', 'oldVoters', 'learners'] as const).every((list) => {
    const [left = [], right = []] = [one[list], other[list]];
    return left.length === right.length && left.every((id) => right.includes(id));
  });
}

function inWords({ voters, oldVoters = [], learners = [] }: ReportedMembers): string {
  const named = (kind: string, ids: ReportedMembers['voters']): string[] =>
    ids.length === 0 ? [] : [`the ${kind}${ids.length > 1 ? 's' : ''} ${enumerated(ids.map(String).sort())}`];
  return (
    [...named('voter', voters), ...named('former voter', oldVoters), ...named('learner', learners)].join(', with ') ||
    'no member'
  );
}
