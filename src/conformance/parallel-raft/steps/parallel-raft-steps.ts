import type { Rule } from '../../../../spec/specification.js';
import { IndexSet } from '../../../consensus/parallel-raft/index-set.js';
import type { ReportEntries } from '../../../consensus/parallel-raft/messages.js';
import type { Checker, CheckResult } from '../../../contracts/checker.js';
import type { RunEvent } from '../../../history/events.js';
import type { ParallelRaftStep, PlacedEntryRef } from '../../../history/parallel-raft/steps.js';
import type { TraceEvent } from '../../../history/trace.js';
import { count } from '../../../kernel/count.js';
import { majority, type NodeId } from '../../../kernel/ids.js';
import { Divergences } from '../../divergences.js';
import { doubtForeignEvents, doubtMissingStarts, verdictOnTrace } from '../../verdict.js';
import { ParallelRaftReader } from '../reader.js';
import { StepNode } from './node.js';
import { RULES } from './rules.js';

type StepNamed<Name extends TraceEvent['name']> = Extract<TraceEvent, { readonly name: Name }>;

export interface ParallelRaftStepsContext {
  readonly nodes: readonly NodeId[];
  readonly lookBehind: number;
}

/**
 * Step conformance: checks that each event of a node is a step that `spec/parallel-raft` allows in the node's state, which
 * follows from the node's own trace. After a divergence, the checker continues with the state that the trace claims.
 */
export function parallelRaftSteps(
  context: ParallelRaftStepsContext,
  reader = new ParallelRaftReader(context.nodes),
): Checker {
  return new ParallelRaftSteps(context, reader);
}

class ParallelRaftSteps implements Checker {
  readonly name = 'parallel-raft-steps';
  readonly reads = 'trace';
  private readonly nodes: readonly StepNode[];
  private readonly majority: number;
  private readonly lookBehind: number;
  private readonly divergences = new Divergences();
  private events = 0;
  private foreign = 0;
  private executions = 0;

  constructor(
    { nodes, lookBehind }: ParallelRaftStepsContext,
    private readonly reader: ParallelRaftReader,
  ) {
    this.nodes = nodes.map((id) => new StepNode(id));
    this.majority = majority(nodes.length);
    this.lookBehind = lookBehind;
  }

  observe(observed: RunEvent): void {
    const event = this.reader.read(observed);
    if (event === undefined) return;
    this.events++;
    const node = this.nodes[this.reader.node];
    if (node === undefined) {
      this.foreign++;
      return;
    }
    node.eventNumber++;
    this.divergences.violations.step = event;
    this.step(node, event);
  }

  private step(node: StepNode, event: TraceEvent): void {
    switch (event.name) {
      case 'StartNode':
        start(node, event);
        break;
      case 'UpdateTerm':
        if (event.term <= node.term) {
          this.diverges(node, RULES.updateTerm, 'only to enter a later term', `entered term ${event.term}`);
        }
        node.enterTerm(event.term, null);
        break;
      case 'BecomeFollower':
        node.role = 'follower';
        break;
      case 'BecomeCandidate':
        if (event.term !== node.term + 1 || node.role === 'leader' || node.role === 'merging') {
          const allowed = `to become a candidate in term ${node.term + 1}, unless it is elected`;
          this.diverges(node, RULES.askForVote, allowed, `became a candidate in term ${event.term}`);
        }
        node.enterTerm(event.term, node.id);
        break;
      case 'Vote':
        this.vote(node, event.candidate);
        break;
      case 'MergeLogs':
        this.merge(node, event);
        break;
      case 'BecomeLeader':
        if (node.role !== 'merging' || node.committed.to < node.mergedTo || node.executed.to < node.mergedTo) {
          const allowed = `to serve once its merged log, which ends at ${node.mergedTo}, is committed and executed`;
          this.diverges(node, RULES.becomeLeader, allowed, 'began to serve clients');
        }
        node.role = 'leader';
        break;
      case 'AdoptLog':
        this.adopt(node, event);
        break;
      case 'AcceptEntries':
        for (const entry of event.entries) this.accept(node, entry);
        break;
      case 'CommitEntries':
        for (const index of event.indexes) this.commit(node, index);
        break;
      case 'ExecuteEntries':
        for (const index of event.indexes) this.execute(node, index);
        break;
      case 'TakeSnapshot':
        // The leader still compares new entries with those in its look-behind window.
        for (const index of node.log.keys()) if (index < event.index - this.lookBehind) node.log.delete(index);
        break;
      case 'Receive':
        receive(node, event.from, this.reader);
        break;
      case 'Send':
        if (this.reader.message?.type === 'ReportEntries') this.report(node, this.reader.message);
        break;
      default:
        this.foreign++;
    }
  }

  private vote(node: StepNode, candidate: NodeId): void {
    const asked = node.asked.get(candidate);
    const isOwn = candidate === node.id;
    const isAllowed =
      isOwn || (asked?.term === node.term && asked.mergeTerm >= node.mergeTerm && node.votedFor === null);
    if (!isAllowed) {
      const allowed = `to vote once in term ${node.term}, for a candidate that has the merged log of term ${node.mergeTerm} or a later one`;
      const has = asked ? `, which has the merged log of term ${asked.mergeTerm}` : '';
      this.diverges(node, RULES.handleAskForVote, allowed, `voted for ${candidate}${has}`);
    }
    node.votedFor = candidate;
  }

  private merge(node: StepNode, { term, voters, from, entries }: StepNamed<'MergeLogs'>): void {
    const strangers = voters.filter((voter) => voter !== node.id && !node.votes.has(voter));
    if (node.role !== 'candidate' || voters.length < this.majority || strangers.length > 0) {
      this.diverges(
        node,
        RULES.mergeLogs,
        'to merge logs with the votes of a majority',
        `merged those of ${voters.join(', ')}${strangers.length > 0 ? `, without a vote of ${strangers.join(', ')}` : ''}`,
      );
    }
    const logs = [...node.votes.values()].filter(({ mergeTerm }) => mergeTerm === node.mergeTerm);
    const known = new Map<number, PlacedEntryRef>(
      logs.flatMap(({ placed }) => placed.map((entry) => [entry.index, entry] as const)),
    );
    for (const [index, entry] of node.log) known.set(index, entry);
    const last = Math.max(from - 1, ...known.keys()) + 1;
    for (let index = from; index <= Math.max(last, from + entries.length - 1); index++) {
      const [merged, expected] = [entries[index - from], known.get(index)];
      const isNoOp = merged?.term === term && merged.digest === 0 && index <= last;
      if (expected ? merged?.term === expected.term && merged.digest === expected.digest : isNoOp) continue;
      const allowed = `to have ${wordsOf(expected)} at index ${index} of its merged log`;
      this.diverges(node, RULES.mergeLogs, allowed, `merged the logs of ${voters.join(', ')} to ${wordsOf(merged)}`);
      break;
    }
    node.role = 'merging';
    node.mergeTerm = term;
    node.replaceLog(from, entries);
    node.mergedTo = from + entries.length - 1;
  }

  private adopt(node: StepNode, { term, snapshot, from, entries }: StepNamed<'AdoptLog'>): void {
    const { message } = node;
    if (message?.type !== 'SendLog' || message.term !== term || term !== node.term || node.role !== 'follower') {
      this.diverges(node, RULES.handleSendLog, 'to adopt the log that its leader sent', `adopted one of term ${term}`);
    }
    // In the same term, the node keeps the entries that it has accepted since the leader sent its log.
    const sentAt = (index: number) => (message?.type === 'SendLog' ? message.placed[index - message.from] : undefined);
    const ghost = entries.find(({ index, term: own, digest }) => {
      const sent = sentAt(index);
      return node.mergeTerm !== term && (sent?.term !== own || sent.digest !== digest);
    });
    if (ghost !== undefined) {
      const allowed = `to have ${wordsOf(sentAt(ghost.index))} at index ${ghost.index}, as its leader`;
      this.diverges(node, RULES.handleSendLog, allowed, `kept ${wordsOf(ghost)} at index ${ghost.index}`);
    }
    node.mergeTerm = term;
    if (snapshot) {
      node.executed = new IndexSet(snapshot.index);
      node.committed.addAllTo(snapshot.index);
    }
    node.replaceLog(from, entries);
  }

  private accept(node: StepNode, entry: PlacedEntryRef): void {
    const { index, term, touches, conflicts } = entry;
    if (node.role === 'leader') {
      const missed = [...Array(this.lookBehind).keys()]
        .map((distance) => index - 1 - distance)
        .find(
          (other) => !conflicts.includes(other) && node.log.get(other)?.touches.some((key) => touches.includes(key)),
        );
      if (missed !== undefined || index !== node.held.to + 1 || term !== node.term) {
        const allowed = `to add entry ${node.held.to + 1} of term ${node.term} with all its conflicts`;
        const conflict = missed === undefined ? '' : `, without its conflict with entry ${missed}`;
        this.diverges(node, RULES.clientRequest, allowed, `added entry ${index} of term ${term}${conflict}`);
      }
    } else {
      const { message, held } = node;
      const wasSent = message?.type === 'SendEntries' && message.placed.some((sent) => sent.index === index);
      if (!wasSent || node.mergeTerm !== node.term || index > held.to + 1 + this.lookBehind) {
        const allowed = `to accept entries up to ${held.to + 1 + this.lookBehind} from the leader whose log it adopted`;
        this.diverges(node, RULES.handleSendEntry, allowed, `accepted entry ${index}`);
      }
    }
    node.put(entry);
  }

  private commit(node: StepNode, index: number): void {
    const { message } = node;
    if (node.role === 'leader' || node.role === 'merging') {
      const having = [...node.reported.values()].filter((reported) => reported.has(index)).length + 1;
      if (having < this.majority) {
        const allowed = `to commit entries that ${this.majority} nodes have`;
        this.diverges(
          node,
          RULES.commitEntry,
          allowed,
          `committed entry ${index}, which ${count(having, 'node has', 'nodes have')}`,
        );
      }
    } else {
      const isNews = message?.type === 'SendEntries' || message?.type === 'SendLog';
      const isTold = isNews && (index <= message.committedTo || message.committedBeyond.includes(index));
      if (!isTold || node.mergeTerm !== node.term) {
        const allowed = 'to take for committed what the leader says whose log it adopted';
        this.diverges(node, RULES.handleCommit, allowed, `took entry ${index} for committed`);
      }
    }
    node.committed.add(index);
  }

  private execute(node: StepNode, index: number): void {
    this.executions++;
    const { committed, executed, held, log } = node;
    const waitsFor = log.get(index)?.conflicts.find((other) => !executed.has(other));
    const isInWindow = index <= executed.to + 1 + this.lookBehind;
    if (!committed.has(index) || !held.has(index) || executed.has(index) || !isInWindow || waitsFor !== undefined) {
      const allowed =
        waitsFor === undefined
          ? `to execute committed entries up to ${executed.to + 1 + this.lookBehind}`
          : `to execute entry ${index} after entry ${waitsFor}, with which it has a conflict`;
      this.diverges(node, RULES.executeEntry, allowed, `executed entry ${index}`);
    }
    executed.add(index);
  }

  private report(node: StepNode, { merged, term, completeTo, beyond }: ReportEntries): void {
    // The message may have waited for the disk while the node adopted the log of a later term.
    if (!merged || term !== node.mergeTerm) return;
    const lacking = completeTo > node.held.to ? completeTo : beyond.find((index) => !node.held.has(index));
    if (lacking === undefined) return;
    this.diverges(node, RULES.report, 'to acknowledge entries that it has', `acknowledged entry ${lacking}`);
  }

  private diverges(node: StepNode, rule: Rule, allowed: string, did: string): void {
    this.divergences.add(node, { rule, timeUs: this.reader.timeUs, allowed, did });
  }

  conclude(): CheckResult {
    const { events, foreign, executions, nodes } = this;
    const { violations } = this.divergences;
    const silent = nodes.filter(({ started }) => !started).map(({ id }) => id);
    const consumed = `${count(events - foreign, 'event')} of ${count(nodes.length, 'node')}`;
    return verdictOnTrace({
      checker: this.name,
      facts: { consumed: events - foreign, foreign, ...violations.byRule() },
      violations,
      ifInvalid: 'Not steps of ParallelRaft',
      doubts: [
        events === 0 && 'The trace is empty, so no step was checked.',
        doubtForeignEvents(foreign, events),
        doubtMissingStarts(silent, consumed),
        executions === 0 && `In the trace (${consumed}), no node executed an entry, so it matched trivially.`,
      ],
      ifValid: `All ${consumed} are steps of the specification.`,
    });
  }
}

function start(node: StepNode, event: Extract<ParallelRaftStep, { readonly name: 'StartNode' }>): void {
  node.started = true;
  node.enterTerm(event.term, null);
  node.votedFor = event.votedFor;
  node.mergeTerm = event.mergeTerm;
  node.message = undefined;
  node.asked.clear();
  node.log.clear();
  node.replaceLog(event.snapshotIndex + 1, event.entries);
  node.committed = new IndexSet(event.snapshotIndex);
  node.executed = new IndexSet(event.snapshotIndex);
}

/** Remembers what a later step of the node may rely on. */
function receive(node: StepNode, from: NodeId, { message }: ParallelRaftReader): void {
  node.message = message;
  if (message?.type === 'AskForVote') node.asked.set(from, message);
  else if (message?.type === 'AnswerVote') {
    if (message.granted && message.term === node.term && node.role === 'candidate') node.votes.set(from, message);
  } else if (message?.type === 'ReportEntries' && message.merged && message.term === node.term) {
    const reported = node.reported.get(from) ?? new IndexSet();
    reported.addAllTo(message.completeTo);
    for (const index of message.beyond) reported.add(index);
    node.reported.set(from, reported);
  }
}

function wordsOf(entry: PlacedEntryRef | undefined): string {
  if (entry === undefined) return 'nothing';
  return entry.digest === 0 ? `a no-op of term ${entry.term}` : `an entry of term ${entry.term}`;
}
