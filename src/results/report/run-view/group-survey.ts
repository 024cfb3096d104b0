import type { RunEvent } from '../../../core/history/events.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import type { GroupView } from './run-view.js';

interface Group {
  term: number;
  leader: string | undefined;
  /** Number of terms that each node led. */
  readonly terms: Map<string, number>;
  /** The highest committed index of each node. */
  readonly committed: Map<string, number>;
}

/** Collects the leaders, terms and progress of each Raft group, if the nodes take part in several. */
export class GroupSurvey {
  private readonly groups = new Map<string, Group>();

  constructor(private readonly nodes: readonly string[]) {}

  observe(event: RunEvent): void {
    if (event.kind !== 'trace' || event.name !== 'GroupStep') return;
    const { group: id, node, step } = event;
    if (step.name !== 'BecomeLeader' && step.name !== 'AdvanceCommit') return;
    const group = getOrAdd(this.groups, id, () => ({
      term: 0,
      leader: undefined,
      terms: new Map(),
      committed: new Map(),
    }));
    if (step.name === 'AdvanceCommit') {
      group.committed.set(node, Math.max(step.commitIndex, group.committed.get(node) ?? 0));
      return;
    }
    group.terms.set(node, (group.terms.get(node) ?? 0) + 1);
    if (step.term <= group.term) return;
    group.term = step.term;
    group.leader = node;
  }

  views(): GroupView[] {
    return [...this.groups]
      .sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }))
      .map(([id, { term, leader, terms, committed }]) => ({
        id,
        term,
        leader,
        nodes: this.nodes.map((node) => ({ terms: terms.get(node) ?? 0, committed: committed.get(node) ?? 0 })),
      }));
  }
}
