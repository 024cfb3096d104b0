import type { Checker, CheckResult } from '../../../contracts/checker.js';
import type { RunEvent } from '../../../history/events.js';
import type { ReadHow, TraceEvent } from '../../../history/trace.js';
import { count, grouped } from '../../../kernel/count.js';
import type { NodeId } from '../../../kernel/ids.js';
import type { Micros } from '../../../kernel/units.js';
import { Divergences } from '../../divergences.js';
import { NONE } from '../../trace-reader.js';
import { doubtForeignEvents, doubtMissingStarts, verdictOnTrace } from '../../verdict.js';
import { Coverage, type CoverageKey } from '../reach/coverage.js';
import { RaftReader } from '../reader.js';
import { Configurations } from '../voters.js';
import { Answers } from './answers.js';
import type { StepContext } from './context.js';
import {
  becomeCandidate,
  becomeFollower,
  becomeLeader,
  becomePreCandidate,
  inTerm,
  updateTerm,
  vote,
} from './elections.js';
import { describeMessage, wholeMessage } from './message.js';
import { reportMissingSteps } from './missing-steps.js';
import { StepNode } from './node.js';
import { readRequest, serveRead } from './reads.js';
import { receive } from './receive.js';
import { advanceCommit, append, apply, compact, durable, installSnapshot } from './replication.js';
import { RULES } from './rules.js';
import { send } from './sends.js';
import { SentMessages, type Unsent } from './sent-messages.js';
import { takeSnapshot } from './snapshots.js';
import { resumeLeadership, transferLeadership } from './transfers.js';

export interface RaftStepsContext {
  readonly nodes: readonly NodeId[];
  /** Whether nodes ask for pre-votes before they campaign (thesis §9.6). */
  readonly preVote: boolean;
  /** Whether nodes that hear from a leader may ignore candidates (thesis §4.2.3). */
  readonly stickToLeader: boolean;
  /** How long a lease lasts by the leader's clock (thesis §6.4.1). Undefined: its length is not checked. */
  readonly leaseUs?: Micros | undefined;
  /** Whether one clock gives the times of all nodes; default: true. Without it, the check cannot find forged messages. */
  readonly oneClock?: boolean;
}

/**
 * Checks that every event of a node's trace is a step that the specification allows in the node's current state, and
 * that every received message was sent. The specification is `spec/raft`, and the paper for what that bounded model
 * leaves out. A behaviour of the whole cluster is legal exactly if all its steps and messages are, so the check does not
 * search over interleavings: time is linear in the trace's length, and memory is bounded by the nodes' logs.
 *
 * After a violation the check goes on with the state that the trace claims. Events of one node must come in its own
 * order; events of different nodes may be interleaved in any way.
 *
 * The check allows whatever a trace does not show: how much time has passed, which answers wait for a disk, and the last
 * steps of a killed process.
 */
export function raftSteps(context: RaftStepsContext, reader = new RaftReader(context.nodes)): Checker {
  return new RaftSteps(context, reader);
}

/** The action of the specification by which a read is served. */
const READS = {
  'read-index': 'readIndex',
  lease: 'leaseRead',
  follower: 'followerRead',
} as const satisfies Record<ReadHow, CoverageKey>;

class RaftSteps implements Checker {
  readonly name = 'raft-steps';
  readonly reads = 'trace';
  private readonly nodes: readonly StepNode[];
  private readonly context: StepContext;
  private readonly sent = new SentMessages();
  /** Answers that each node owes to each other, by their places in the cluster. */
  private readonly owed: readonly (readonly Answers[])[];
  /** Number of received Raft messages. */
  private receipts = 0;
  private appended = 0;
  private events = 0;
  /** Number of events that are not steps of Raft, or whose node is not in the cluster. */
  private foreign = 0;
  /** Number of messages that are not Raft's. */
  private unread = 0;
  /** Number of receipts whose sends may be missing from the trace. */
  private unobserved = 0;
  private readonly oneClock: boolean;

  constructor(
    { nodes: ids, preVote, stickToLeader, leaseUs, oneClock = true }: RaftStepsContext,
    private readonly reader: RaftReader,
  ) {
    this.oneClock = oneClock;
    const configurations = new Configurations(ids);
    this.nodes = ids.map((id, place) => new StepNode(id, place, ids.length, configurations));
    this.owed = ids.map(() => ids.map(() => new Answers()));
    this.context = {
      nodes: new Map(this.nodes.map((node) => [node.id, node])),
      configurations,
      preVote,
      stickToLeader,
      leaseUs,
      divergences: new Divergences(),
      coverage: new Coverage({ size: ids.length, preVote, stickToLeader }),
    };
  }

  observe(observed: RunEvent): void {
    const { reader } = this;
    const event = reader.read(observed);
    if (event === undefined) return;
    this.events++;
    const node = this.nodes[reader.node];
    if (node === undefined) {
      this.foreign++;
      return;
    }
    node.eventNumber++;
    this.context.divergences.violations.step = event;
    this.step(node, event);
    node.lastUs = reader.timeUs;
  }

  private step(node: StepNode, event: TraceEvent): void {
    const { context } = this;
    const { times } = context.coverage;
    const { timeUs } = this.reader;
    switch (event.name) {
      case 'Send':
        this.send(node, event.to, timeUs);
        break;
      case 'Receive':
        reportMissingSteps(context, node, event);
        this.receive(node, event.from, timeUs);
        break;
      case 'Append':
        this.appended++;
        if (node.role === 'leader') reportMissingSteps(context, node, event);
        inTerm(context, node, event.term, timeUs);
        append(context, node, event);
        break;
      case 'Durable':
        times.durable++;
        durable(context, node, event);
        break;
      case 'AdvanceCommit':
        if (node.role === 'leader') reportMissingSteps(context, node, event);
        inTerm(context, node, event.term, timeUs);
        advanceCommit(context, node, event);
        break;
      case 'Apply':
        times.apply++;
        apply(context, node, event);
        break;
      case 'UpdateTerm':
        times.updateTerm++;
        updateTerm(context, node, event.term, timeUs);
        break;
      case 'BecomeFollower':
        times.becomeFollower++;
        inTerm(context, node, event.term, timeUs);
        becomeFollower(context, node, event.leader, timeUs);
        break;
      case 'BecomePreCandidate':
        times.preVote++;
        reportMissingSteps(context, node, event);
        inTerm(context, node, event.term, timeUs);
        becomePreCandidate(context, node, timeUs);
        break;
      case 'BecomeCandidate': {
        const { expected } = node;
        const told = expected.mustCampaign;
        expected.mustCampaign = false;
        reportMissingSteps(context, node, event);
        becomeCandidate(context, node, event.term, told, timeUs);
        break;
      }
      case 'Vote':
        inTerm(context, node, event.term, timeUs);
        vote(context, node, event.candidate, timeUs);
        break;
      case 'BecomeLeader':
        reportMissingSteps(context, node, event);
        inTerm(context, node, event.term, timeUs);
        becomeLeader(context, node, event.voters, timeUs);
        node.reads.begin(node.log.lastIndex + 1);
        break;
      case 'InitState':
        this.initState(node, event);
        break;
      case 'Compact':
        times.compact++;
        compact(context, node, event);
        break;
      case 'InstallSnapshot':
        times.installSnapshot++;
        installSnapshot(context, node, event);
        break;
      case 'TakeSnapshot':
        times.takeSnapshot++;
        takeSnapshot(context, node, event);
        break;
      case 'ReadRequest':
        times.readRequest++;
        reportMissingSteps(context, node, event);
        inTerm(context, node, event.term, timeUs);
        readRequest(context, node, event);
        break;
      case 'ServeRead':
        times[READS[event.how]]++;
        inTerm(context, node, event.term, timeUs);
        serveRead(context, node, event);
        break;
      case 'TransferLeadership':
        times.transferLeadership++;
        reportMissingSteps(context, node, event);
        inTerm(context, node, event.term, timeUs);
        transferLeadership(context, node, event);
        break;
      case 'ResumeLeadership':
        times.resumeLeadership++;
        reportMissingSteps(context, node, event);
        inTerm(context, node, event.term, timeUs);
        resumeLeadership(context, node, event);
        break;
      default:
        this.foreign++;
    }
  }

  /** Volatile state starts from zero (Figure 2). `raft-safety` checks that the persistent state is complete. */
  private initState(node: StepNode, event: TraceEvent & { readonly name: 'InitState' }): void {
    const { coverage, configurations } = this.context;
    const { joinedIndex = 0 } = event;
    // A later start with the same disk has the same index.
    const hasNewDisk = joinedIndex > node.latestJoinedIndex;
    node.joinedIndex = joinedIndex;
    node.latestJoinedIndex = Math.max(joinedIndex, node.latestJoinedIndex);
    node.restarted = node.started;
    if (hasNewDisk) coverage.joins(node);
    else if (node.restarted) coverage.restarts(node, event);
    coverage.terms.enters(node.place, event.term);
    node.started = true;
    node.enter(event.term);
    node.votedFor = event.votedFor;
    node.log.reset(event.snapshotIndex, event.snapshotTerm, configurations.of(event.configuration), event.log);
    node.commitIndex = event.snapshotIndex;
    node.applied = event.snapshotIndex;
    node.durableTerm = event.term;
    node.durableVote = event.votedFor;
    node.durableIndex = node.log.lastIndex;
    node.incoming = null;
    node.candidacies = [];
    node.expected.clear();
    for (const answers of this.owed[node.place] as readonly Answers[]) answers.clear();
  }

  private send(node: StepNode, to: NodeId, timeUs: Micros): void {
    const { peer: place, type, term, message: content } = this.reader;
    const peer = this.nodes[place];
    const message = term === NONE ? undefined : wholeMessage(type, content);
    if (peer === undefined || message === undefined) {
      this.unread++;
      return;
    }
    this.sent.send(node.place, peer.place, message);
    send(this.context, node, to, message, this.answers(node, peer), timeUs);
  }

  private receive(node: StepNode, from: NodeId, timeUs: Micros): void {
    const { expected } = node;
    expected.clear();
    const { peer: place, type, term, message: content } = this.reader;
    const peer = this.nodes[place];
    const message = term === NONE ? undefined : wholeMessage(type, content);
    if (peer === undefined || message === undefined) {
      this.unread++;
      return;
    }
    this.receipts++;
    expected.type = message.type;
    expected.from = from;
    expected.eventNumber = node.eventNumber;
    expected.timeUs = timeUs;
    this.sent.receive(peer.place, node.place, message, node.eventNumber, timeUs);
    receive(this.context, node, peer, message, this.answers(node, peer));
  }

  private answers(node: StepNode, peer: StepNode): Answers {
    return (this.owed[node.place] as readonly Answers[])[peer.place] as Answers;
  }

  conclude(): CheckResult {
    this.receivedWasSent();
    const { context, nodes, events } = this;
    const {
      divergences: { violations },
      coverage,
    } = context;
    const facts = {
      consumed: events - this.foreign,
      foreign: this.foreign,
      unobserved: this.unobserved + this.unread,
      chanceUnsentUnnoticed: Number(this.sent.chanceUnnoticed.toFixed(4)),
      ...violations.byRule(),
    };
    const silent = nodes.filter(({ started }) => !started).map(({ id }) => id);
    const consumed = `${count(events, 'event')} of ${count(nodes.length, 'node')}`;
    return verdictOnTrace({
      checker: this.name,
      facts,
      coverage: coverage.conclude(nodes),
      violations,
      ifInvalid: 'Not steps of Raft',
      doubts: [
        events === 0 && 'The trace is empty, so no step was checked.',
        doubtForeignEvents(this.foreign, events),
        doubtMissingStarts(silent, consumed),
        ((this.receipts === 0 && nodes.length > 1) || this.appended === 0) &&
          `The trace (${consumed}) has no received message or no appended entry, so hardly any rule was checked.`,
      ],
      tooLittle:
        this.receipts === 0 && `A single node receives no message, so hardly any rule was checked (${consumed}).`,
      ifValid:
        this.unread === 0
          ? `All ${consumed} are steps of the specification.`
          : `Of ${consumed}, ${grouped(this.unread)} had a message that could not be read. The others are steps of the specification.`,
    });
  }

  /** The network neither forges nor changes messages (§2). */
  private receivedWasSent(): void {
    this.unobserved += this.sent.dropped;
    for (const receipt of this.sent.unsent()) {
      if (this.sendMayBeMissing(receipt)) {
        this.unobserved++;
        continue;
      }
      const [sender, receiver] = [this.nodes[receipt.from] as StepNode, this.nodes[receipt.to] as StepNode];
      this.context.divergences.add(receiver, {
        rule: RULES.receivedWasSent,
        timeUs: receipt.timeUs,
        eventNumber: receipt.eventNumber,
        allowed: `to receive only messages that ${sender.id} sent to it`,
        did: `received ${describeMessage(receipt.message)} from ${sender.id}, which never sent it with this content`,
      });
    }
  }

  /**
   * Whether the send may be missing from the sender's trace: the sender was restarted, or it recorded nothing after the
   * receipt, so it may have been killed.
   */
  private sendMayBeMissing({ from, timeUs }: Unsent): boolean {
    const { restarted, lastUs } = this.nodes[from] as StepNode;
    return restarted || !this.oneClock || lastUs <= timeUs;
  }
}
