import type { ReportEntries } from '../../../consensus/parallel-raft/messages.js';
import type { Checker, CheckResult } from '../../../core/contracts/checker.js';
import { EpochLeaders } from '../../../core/contracts/quorum-facts.js';
import type { RunEvent } from '../../../core/history/events.js';
import type { ParallelRaftStep, PlacedEntryRef } from '../../../core/history/parallel-raft/steps.js';
import { count } from '../../../core/kernel/count.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { type Micros, showTime } from '../../../core/kernel/units.js';
import { StateHashes } from '../../state-hashes.js';
import { missingStartsReason, verdictOnTrace } from '../../verdict.js';
import { ViolationCollector } from '../../violations.js';
import { ParallelRaftReader } from '../reader.js';
import { LogIndexSet } from './indexes.js';
import { SafetyNode } from './node.js';
import { SAFETY_RULES, type SafetyRule } from './rules.js';

type StepNamed<Name extends ParallelRaftStep['name']> = Extract<ParallelRaftStep, { readonly name: Name }>;

/** An entry with the first node that executed or committed it, and that node's term. */
interface Witnessed {
  readonly entry: PlacedEntryRef;
  readonly node: NodeId;
  readonly term: number;
  readonly timeUs: Micros;
}

interface Merge {
  readonly node: NodeId;
  readonly term: number;
  readonly timeUs: Micros;
  readonly from: number;
  readonly entries: readonly PlacedEntryRef[];
}

/**
 * Checks the safety properties of ParallelRaft over the traces of all nodes. Events of different nodes may be interleaved
 * in any way. Memory grows with the number of committed entries.
 */
export function parallelRaftSafety(nodes: readonly NodeId[], reader = new ParallelRaftReader(nodes)): Checker {
  return new ParallelRaftSafety(nodes, reader);
}

class ParallelRaftSafety implements Checker {
  readonly name = 'parallel-raft-safety';
  readonly reads = 'trace';
  readonly class = 'safety';
  readonly hasViolation = () => this.violations.total > 0;
  private readonly nodes: readonly SafetyNode[];
  private readonly violations = new ViolationCollector<SafetyRule>(Object.keys(SAFETY_RULES) as SafetyRule[]);
  private readonly states = new StateHashes();
  private readonly executedFirst = new Map<number, Witnessed>();
  private readonly committedFirst = new Map<number, Witnessed>();
  private readonly leaders = new EpochLeaders<{ readonly node: NodeId }>();
  private readonly merges: Merge[] = [];
  private events = 0;
  private executions = 0;
  /** Number of executions that were out of order: the node had not yet executed some earlier entry. */
  private overtaking = 0;

  constructor(
    nodes: readonly NodeId[],
    private readonly reader: ParallelRaftReader,
  ) {
    this.nodes = nodes.map((id) => new SafetyNode(id));
  }

  observe(observed: RunEvent): void {
    const event = this.reader.read(observed);
    const node = this.nodes[this.reader.node];
    if (event === undefined || node === undefined) return;
    this.events++;
    this.violations.step = event;
    switch (event.name) {
      case 'StartNode':
        this.start(node, event);
        break;
      case 'UpdateTerm':
      case 'BecomeCandidate':
        node.term = event.term;
        break;
      case 'MergeLogs':
        this.merge(node, event);
        break;
      case 'AdoptLog':
        if (event.snapshot) this.install(node, event.snapshot);
        node.replaceLog(event.from, event.entries);
        break;
      case 'AcceptEntries':
        for (const entry of event.entries) node.log.set(entry.index, entry);
        break;
      case 'CommitEntries':
        for (const index of event.indexes) this.commit(node, index);
        break;
      case 'ExecuteEntries':
        for (const index of event.indexes) this.execute(node, index);
        this.compareStates(node, event.stateHash, 'applied');
        break;
      case 'TakeSnapshot':
        node.dropTo(event.index);
        break;
      case 'Send':
        if (this.reader.message?.type === 'ReportEntries') acknowledge(node, this.reader.message);
        break;
      default:
    }
  }

  private start(node: SafetyNode, event: StepNamed<'StartNode'>): void {
    const { snapshotIndex, mergeTerm, entries, stateHash } = event;
    const kept = new Set(entries.map(({ index }) => index));
    const { to, beyond } = node.acknowledged;
    // Limit the scan: the node kept only `kept.size` entries, so if any is lost, one of the first `kept.size + 1` is.
    const last = Math.min(to, snapshotIndex + kept.size + 1);
    const lost =
      mergeTerm === node.acknowledgedTerm
        ? [...range(snapshotIndex + 1, last), ...beyond].filter((index) => index > snapshotIndex && !kept.has(index))
        : [];
    if (mergeTerm < node.acknowledgedTerm || lost.length > 0) {
      const what = mergeTerm < node.acknowledgedTerm ? `the log of term ${node.acknowledgedTerm}` : `entry ${lost[0]}`;
      this.violated('AcknowledgedIsDurable', [node.id], `${node.id} lost ${what}, which it had acknowledged`);
    }
    node.started = true;
    node.term = event.term;
    node.log.clear();
    node.replaceLog(1, entries);
    node.executed = new LogIndexSet(snapshotIndex);
    this.compareStates(node, stateHash, 'recovered');
  }

  private install(
    node: SafetyNode,
    { index, stateHash }: { readonly index: number; readonly stateHash: number },
  ): void {
    node.executed = new LogIndexSet(index);
    this.compareStates(node, stateHash, 'installed');
  }

  private merge(node: SafetyNode, { term, from, entries }: StepNamed<'MergeLogs'>): void {
    const { timeUs } = this.reader;
    const hasLeader = this.leaders.has(term);
    const rival = this.leaders.rivalOf(term, { node: node.id })?.node;
    const what = rival ? `${rival} and ${node.id} were both elected` : hasLeader && `${node.id} was elected twice`;
    if (what) this.violated('ElectionSafety', [rival ?? node.id, node.id], `${what} in term ${term}`);
    node.replaceLog(from, entries);
    this.merges.push({ node: node.id, term, timeUs, from, entries });
  }

  private commit(node: SafetyNode, index: number): void {
    const entry = node.log.get(index);
    const known = this.committedFirst.get(index);
    if (entry === undefined || (known !== undefined && known.term <= node.term)) return;
    this.committedFirst.set(index, { entry, node: node.id, term: node.term, timeUs: this.reader.timeUs });
  }

  private execute(node: SafetyNode, index: number): void {
    this.executions++;
    const entry = node.log.get(index);
    if (entry === undefined) return;
    const first = this.executedFirst.get(index);
    if (first === undefined) {
      this.executedFirst.set(index, { entry, node: node.id, term: node.term, timeUs: this.reader.timeUs });
    } else if (!isSame(first.entry, entry)) {
      this.violated(
        'StateMachineSafety',
        [first.node, node.id],
        `${first.node === node.id ? `${node.id} executed two` : `${first.node} and ${node.id} executed`} different entries at index ${index}`,
        `${first.node} executed an entry of term ${first.entry.term} there at ${showTime(first.timeUs)}, and ${first.node === node.id ? 'later' : node.id} executed ${first.entry.term === entry.term ? 'a different' : 'an'} entry of term ${entry.term}.`,
      );
    }
    if (index > node.executed.to + 1) this.overtaking++;
    for (const earlier of node.executed.beyond) {
      const item = earlier > index ? commonItem(node.log.get(earlier), entry) : undefined;
      if (item === undefined) continue;
      const title = `${node.id} executed entry ${earlier} before entry ${index}, although both use ${item}`;
      this.violated('ConflictsInOrder', [node.id], title);
    }
    node.executed.add(index);
  }

  /**
   * Compares the node's state hash with those of other nodes at the same index. Skips the comparison while the executed
   * indexes have a gap, because no single index then identifies the state.
   */
  private compareStates(node: SafetyNode, hash: number, origin: 'applied' | 'installed' | 'recovered'): void {
    const { to, beyond } = node.executed;
    if (beyond.size > 0) return;
    const other = this.states.compare(to, hash, node.id, this.reader.timeUs, origin);
    if (other === undefined) return;
    const title = `${other.node === node.id ? `${node.id} had two` : `${node.id} and ${other.node} have`} different states after the same ${count(to, 'entry')}`;
    this.violated('StateHash', [node.id, other.node], title);
  }

  private violated(rule: SafetyRule, nodes: readonly NodeId[], title: string, detail?: string): void {
    const { timeUs } = this.reader;
    this.violations.add(rule, () => ({
      kind: rule,
      title,
      story: [`At ${showTime(timeUs)}: ${title}.`, ...(detail ? [detail] : []), `${rule}: ${SAFETY_RULES[rule]}`],
      operations: [],
      nodes,
      fromUs: timeUs,
      toUs: timeUs,
    }));
  }

  /**
   * Compares each merged log with the entries committed before it. Runs at the end, because only then are all commits
   * of earlier terms known.
   */
  private checkMerges(): void {
    for (const { node, term, from, entries, timeUs } of this.merges) {
      for (const [index, committed] of this.committedFirst) {
        if (index < from || committed.term >= term) continue;
        const merged = entries[index - from];
        if (merged !== undefined && isSame(merged, committed.entry)) continue;
        const title = `${node} left entry ${index} out of its merged log of term ${term}, although the entry was committed`;
        const detail = `${committed.node} knew at ${showTime(committed.timeUs)}, in term ${committed.term}, that the entry was committed.`;
        this.violations.add('LeaderCompleteness', () => ({
          kind: 'LeaderCompleteness',
          title,
          story: [`At ${showTime(timeUs)}: ${title}.`, detail, SAFETY_RULES.LeaderCompleteness],
          operations: [],
          nodes: [node, committed.node],
          fromUs: Math.min(committed.timeUs, timeUs),
          toUs: timeUs,
        }));
      }
    }
  }

  conclude(): CheckResult {
    this.checkMerges();
    const { violations, events, executions, overtaking, merges, nodes } = this;
    const silent = nodes.filter(({ started }) => !started).map(({ id }) => id);
    const consumed = `${count(events, 'event')} of ${count(nodes.length, 'node')}`;
    return verdictOnTrace({
      checker: this.name,
      facts: { consumed: events, executions, overtaking, merges: merges.length, ...violations.byRule() },
      violations,
      ifInvalid: "ParallelRaft's safety properties are violated",
      unknownReasons: [
        events === 0 && 'The trace is empty, so no property was checked.',
        missingStartsReason(silent, consumed),
        executions === 0 && `The trace has ${consumed}, but no node executed an entry.`,
      ],
      ifValid: `ParallelRaft's safety properties hold over ${consumed}; ${overtaking === 0 ? 'no execution' : count(overtaking, 'execution')} overtook an earlier entry.`,
    });
  }
}

function acknowledge(node: SafetyNode, { merged, term, completeTo, beyond }: ReportEntries): void {
  if (!merged) return;
  if (term !== node.acknowledgedTerm) node.acknowledged = new LogIndexSet();
  node.acknowledgedTerm = term;
  node.acknowledged.addAllTo(completeTo);
  for (const index of beyond) node.acknowledged.add(index);
}

function isSame(one: PlacedEntryRef, other: PlacedEntryRef): boolean {
  return one.term === other.term && one.digest === other.digest;
}

function commonItem(one: PlacedEntryRef | undefined, other: PlacedEntryRef): string | undefined {
  return one?.touches.find((item) => other.touches.includes(item));
}

function range(from: number, to: number): number[] {
  return Array.from({ length: Math.max(0, to - from + 1) }, (_, position) => from + position);
}
