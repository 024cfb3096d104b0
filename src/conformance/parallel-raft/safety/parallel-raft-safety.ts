import { type Entry, entryOf, sameEntry } from '../../../../spec/parallel-raft/entries.js';
import type { Message } from '../../../../spec/parallel-raft/messages.js';
import type { Node } from '../../../../spec/parallel-raft/node.js';
import type { JudgedProperty } from '../../../core/contracts/property.js';
import { OF_PARALLEL_RAFT } from '../../../core/contracts/property-catalogue.js';
import { parallelRaftProperties } from '../../../core/contracts/trace-properties.js';
import { count } from '../../../core/kernel/count.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { WatchedNode } from '../../engine/event-hooks.js';
import type { RefusedStep } from '../../engine/refusals.js';
import { type Mistake, SafetyChecker, type SafetyFindings } from '../../engine/safety-checker.js';
import { missingStartsReason } from '../../verdict.js';
import { type Witness, Witnesses } from '../../witnesses.js';
import { SAFETY_RULES, type SafetyRule } from './rules.js';

type Watched = WatchedNode<Node, Message>;

/** ParallelRaft's safety properties. Leaders, executed entries and states are compared over the whole trace. */
export class ParallelRaftSafety extends SafetyChecker<Node, Message, SafetyRule> {
  /** By term. */
  private readonly leaders = new Witnesses<Witness>();
  private readonly entries = new Witnesses<Witness & { readonly entry: Entry }>();
  private readonly states = new Witnesses<Witness & { readonly hash: number }>();
  /** `overtaking` counts the executions at which the node had not yet executed some earlier entry. */
  private readonly counts = { executions: 0, overtaking: 0, merges: 0 };
  /** Whether two logs that continue the same merged log have differed. A commit then proves nothing about the leader. */
  private haveDiverged = false;

  constructor(nodes: readonly NodeId[]) {
    super('parallel-raft-safety', nodes, SAFETY_RULES);
  }

  beforeEvent({ self, state, current: { event } }: Watched): void {
    if (event.name !== 'ExecuteEntries') return;
    const done = new Set(state.executed.beyond);
    let next = state.executed.to + 1;
    for (const index of event.indexes) {
      this.counts.executions++;
      if (index > next) this.counts.overtaking++;
      for (done.add(index); done.has(next); ) next++;
      const entry = entryOf(state, index);
      if (entry) this.executes({ index, self, timeUs: this.nowUs, entry });
    }
  }

  afterEvent(node: Watched): void {
    const { event } = node.current;
    if (event.name === 'MergeLogs') this.elected(node.self, event.term);
    else if (event.name === 'ExecuteEntries' || event.name === 'StartNode') this.reached(node, event.stateHash);
    else if (event.name === 'AdoptLog' && event.snapshot) this.reached(node, event.snapshot.stateHash);
  }

  private elected(self: number, term: number): void {
    const own = { index: term, self, timeUs: this.nowUs };
    const first = this.leaders.earlier(own);
    this.counts.merges++;
    if (first === undefined) return;
    const title = `${this.both(first, own, 'was elected twice', 'were both elected')} in term ${term}`;
    const story = [first, own].map((each) => this.told(each, `was elected in term ${term}`));
    this.report({ rule: 'ElectionSafety', title, nodes: [first.self, self], story });
  }

  private executes(own: Witness & { readonly entry: Entry }): void {
    const first = this.entries.earlier(own);
    if (first === undefined || sameEntry(first.entry, own.entry)) return;
    const title = `${this.both(first, own, 'executed two', 'executed')} different entries at index ${own.index}`;
    const story = [first, own].map(({ entry, ...each }) =>
      this.told(each, `executed an entry of term ${entry.term} there (digest ${entry.digest.toString(16)})`),
    );
    this.report({ rule: 'StateMachineSafety', title, nodes: [first.self, own.self], story });
  }

  private reached({ self, state: { executed } }: Watched, hash: number): void {
    // While the executed indexes have a gap, no single index identifies the state.
    if (executed.beyond.length > 0) return;
    const own = { index: executed.to, self, timeUs: this.nowUs, hash };
    const first = this.states.earlier(own);
    if (first === undefined || first.hash === hash) return;
    const title = `${this.both(own, first, 'had two', 'have')} different states after the same ${count(own.index, 'entry')}`;
    const story = [first, own].map((each) => this.told(each, `had the state ${each.hash.toString(16)}`));
    this.report({ rule: 'StateHash', title, nodes: [self, first.self], story });
  }

  private both(one: Witness, other: Witness, ifOne: string, ifTwo: string): string {
    const { ids } = this;
    return one.self === other.self ? `${ids[one.self]} ${ifOne}` : `${ids[one.self]} and ${ids[other.self]} ${ifTwo}`;
  }

  /** Executions are compared as they happen. The invariant would also blame a node that executes what it lacks. */
  override awaits(invariant: string, of: 'state' | 'step'): boolean {
    if (invariant === 'LogMatching') return !this.haveDiverged;
    if (invariant === 'StateMachineSafety' || (invariant === 'LeaderCompleteness' && this.haveDiverged)) return false;
    return super.awaits(invariant, of);
  }

  override violated(invariant: string, what: string, states: readonly (readonly [number, Node])[]): void {
    if (invariant === 'LogMatching') this.haveDiverged = true;
    else super.violated(invariant, what, states);
  }

  protected mistakesIn({ guard, node }: RefusedStep<Node>): Mistake<SafetyRule>[] {
    if (guard?.name !== 'KeepsEntries') return [];
    return [['AcknowledgedIsDurable', `${this.ids[node]} restarted without entries that it had acknowledged`]];
  }

  properties(): JudgedProperty[] {
    const all = parallelRaftProperties(this.counts.merges, this.counts.executions);
    const { LeaderCompleteness } = OF_PARALLEL_RAFT;
    const lacks = this.haveDiverged ? "the nodes' logs had diverged" : undefined;
    return this.confirmedByCuts(all, LeaderCompleteness).map((each) =>
      each.name === LeaderCompleteness.name ? { ...each, lacks: lacks ?? each.lacks } : each,
    );
  }

  protected findings(): SafetyFindings {
    const { events } = this.engine;
    const { executions, overtaking } = this.counts;
    const consumed = `${count(events, 'event')} of ${count(this.ids.length, 'node')}`;
    return {
      facts: { consumed: events, ...this.counts },
      ifInvalid: "ParallelRaft's safety properties are violated",
      unknownReasons: [
        events === 0 && 'The trace is empty, so no property was checked.',
        missingStartsReason(this.silent, consumed),
        executions === 0 && `The trace has ${consumed}, but no node executed an entry.`,
      ],
      ifValid: `ParallelRaft's safety properties hold over ${consumed}; ${overtaking === 0 ? 'no execution' : count(overtaking, 'execution')} overtook an earlier entry.`,
    };
  }
}
