import type { TracedNode, TraceMapping } from '../../../spec/mapping.js';
import { assignmentsOf } from '../../../spec/pbft/execution.js';
import type { Facts } from '../../../spec/pbft/facts.js';
import type { Commit, NewViewMessage, PbftMessage, Prepare } from '../../../spec/pbft/messages.js';
import { begunWith } from '../../../spec/pbft/new-views.js';
import { carriedAt } from '../../../spec/pbft/pre-prepares.js';
import { type CheckpointOf, hasRestarted, provedBy, type Replica } from '../../../spec/pbft/replica.js';
import type { Recovery } from '../../../spec/pbft/restarts.js';
import { beganWith, isSameViewChange } from '../../../spec/pbft/sending.js';
import { primaryIn, type Setting } from '../../../spec/pbft/setting.js';
import { nodeName, type Specification } from '../../../spec/specification.js';
import type { PbftStep } from '../../core/history/pbft/steps.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { readRequests } from './message.js';
import { describeReceived, mismatchOf } from './mismatch.js';
import type { Vote } from './network/heard-votes.js';
import type { Mailbox } from './network/mailbox.js';
import { hashOf, isVote, toSpecAssignment, toSpecDigest, toSpecMessage } from './network/messages.js';
import type { ForgeryDetector } from './network/signatures.js';
import type { PbftReader } from './reader.js';
import { describeEvent, describeState } from './words.js';

type Node = TracedNode<Replica, PbftMessage>;
type Event<Name extends PbftStep['name']> = PbftStep & { readonly name: Name };

/** State shared by the mapping, the duty checks and the coverage counters. */
export interface SharedCheckState {
  readonly nodes: readonly NodeId[];
  readonly setting: Setting;
  readonly reader: PbftReader;
  readonly mailboxes: readonly Mailbox[];
  /** Absent if the trace cannot show forgeries. */
  readonly signatures: ForgeryDetector | undefined;
}

/**
 * Maps actions and guards to the anomaly kind under which their refusals are reported. By default, the kind is the
 * action's name.
 */
const KINDS = {
  AcceptCarried: 'AcceptPrePrepare',
  Prepared: 'HandlePrepare',
  CommittedLocal: 'HandleCommit',
  TakeCheckpoint: 'Execute',
  StabilizeCheckpoint: 'HandleCheckpoint',
  AnnounceView: 'NewView',
  AsViewBegan: 'HandleNewView',
  NextOrJoined: 'HandleViewChange',
  AnnouncesBegun: 'NewView',
  ProposesAccepted: 'PrePrepare',
  PreparesAccepted: 'AcceptPrePrepare',
  CommitsPrepared: 'HandlePrepare',
  SignsTaken: 'Execute',
  ReportsExecuted: 'LearnDecision',
  BetweenWatermarks: 'AcceptPrePrepare',
  OneDigest: 'AcceptPrePrepare',
};

/**
 * Maps PBFT's events to steps of `spec/pbft`. A `Receive` only puts its message in the replica's mailbox. The message's
 * handler runs later, at the event that counts the message, just before that event's own action. For example,
 * `Prepared` runs `HandlePrepare` for each vote that it lists, and then the action `Prepared`.
 */
export function pbftMapping(
  cluster: SharedCheckState,
  specification: Specification<Replica, PbftMessage, Facts>,
): TraceMapping<Replica, PbftMessage, Facts> {
  const { setting, reader, mailboxes, signatures } = cluster;
  const mailboxOf = ({ self }: Node): Mailbox => mailboxes[self] as Mailbox;

  /** Refuses the event unless the replica has received these votes. */
  function mustHave(node: Node, rule: string, what: string, votes: readonly (readonly [NodeId, Vote])[]): void {
    const heard = mailboxOf(node).votes;
    const missing = new Map(votes.filter(([, vote]) => !heard.mayHave(vote)));
    if (missing.size === 0) return;
    const content = ({ view, digest }: Vote) => ({ view, digest: `${digest}` });
    const mismatch = (vote: Vote) => mismatchOf(content(vote), heard.like(vote).map(content));
    const came = describeReceived(
      [...missing.keys()],
      (id) => mismatch(missing.get(id) as Vote),
      hasRestarted(node.state),
    );
    node.refuse(rule, `only ${what} that it received; ${came}`);
  }

  /** Delivers the votes that the event counts, each with the content that the replica actually received. */
  function count(node: Node, type: 'Prepare' | 'Commit', event: Event<'Prepared' | 'CommittedLocal'>): void {
    const { view, sequence, by, name } = event;
    const rule = type === 'Prepare' ? 'HandlePrepare' : 'HandleCommit';
    const heard = mailboxOf(node).votes;
    const digest = toSpecDigest(event.digest);
    for (const id of by) {
      const vote: Prepare | Commit = { from: node.numberOf(id), to: node.self, type, view, sequence, digest };
      if (vote.from === node.self || !node.allows(rule, vote)) continue;
      const came = heard.mayHave(vote) ? vote : heard.like(vote).at(-1);
      if (came === undefined) mustHave(node, rule, `a ${type.toUpperCase()}`, [[id, vote]]);
      node.take(rule, came ?? vote);
    }
    node.take(name, { sequence, view, digest });
  }

  /**
   * Runs `HandleCheckpoint` for each CHECKPOINT with this sequence number and digest that the replica may have
   * received.
   */
  function countCheckpoints(node: Node, { sequence, history }: CheckpointOf): void {
    for (const from of setting.honest) {
      const vote = { from, to: node.self, type: 'Checkpoint', sequence, history };
      const isThere = from !== node.self && mailboxOf(node).checkpoints.mayHave(sequence, history as string, from);
      if (isThere && node.allows('HandleCheckpoint', vote)) node.take('HandleCheckpoint', vote);
    }
  }

  /** Delivers one VIEW-CHANGE from each other replica: for this view if there is one, otherwise for a later view. */
  function collectViewChanges(node: Node, view: number): void {
    mailboxOf(node).viewChanges.forEach((heard, from) => {
      const content = heard.since(view, from);
      const message = { from, to: node.self, type: 'ViewChange', content };
      if (content && node.allows('HandleViewChange', message)) node.take('HandleViewChange', message);
    });
  }

  function announce(node: Node, message: NewViewMessage): void {
    const unheard = message.viewChanges.filter(
      (change) => change.replica !== node.self && !mailboxOf(node).viewChanges[change.replica]?.mayHold(change),
    );
    node.take('AnnounceView', signatures?.verified(message) ?? message);
    node.send(message);
    if (unheard.length === 0 || hasRestarted(node.state)) return;
    const authors = unheard.map(({ replica }) => nodeName(replica)).join(', ');
    node.refuse(
      'NewView',
      `only a NEW-VIEW with VIEW-CHANGEs that it received; it did not receive the VIEW-CHANGE listed for ${authors}`,
    );
  }

  const events: { [Name in PbftStep['name']]?: (node: Node, event: Event<Name>) => void } = {
    InitReplica(node, { view, active, stable, digest: history, slots }) {
      const mailbox = mailboxOf(node);
      const sorted = slots.toSorted((left, right) => left.sequence - right.sequence);
      const accepted = sorted.map((slot) => ({ view: slot.view, ...toSpecAssignment(slot) }));
      const prepared = sorted.flatMap(({ sequence, prepared: last }) =>
        last === null ? [] : { view: last.view, ...toSpecAssignment({ sequence, digest: last.digest }) },
      );
      node.start();
      node.take('Recover', {
        found: { view, active, stable, history, accepted, prepared },
        told: mailbox.told,
      } satisfies Recovery);
      mailbox.start(hasRestarted(node.state));
      mailbox.forgetUpTo(stable);
      // Count every vote that the replica recovered from disk as sent, because it may have been sent before the
      // restart.
      for (const vote of accepted) mailbox.tellVote({ from: node.self, to: node.self, type: 'Prepare', ...vote });
      for (const vote of prepared) mailbox.tellVote({ from: node.self, to: node.self, type: 'Commit', ...vote });
    },
    AcceptPrePrepare(node, { view, sequence, digest: recorded, requests }) {
      const { self, state } = node;
      const from = primaryIn(setting, view);
      const digest = toSpecDigest(recorded);
      const proposal = { from, to: self, type: 'PrePrepare', view, sequence, digest, requests } as const;
      signatures?.add(self, proposal);
      if (carriedAt(state, sequence)) return node.take('AcceptCarried', proposal);
      if (from === self) return node.take('PrePrepare', proposal);
      const heard = mailboxOf(node).votes;
      const came = heard.mayHave(proposal)
        ? proposal
        : heard.all(proposal).find((vote) => vote.view === view && vote.digest === digest);
      if (came === undefined && node.allows('AcceptPrePrepare', proposal))
        mustHave(node, 'AcceptPrePrepare', 'a pre-prepare', [[cluster.nodes[from] as NodeId, proposal]]);
      node.take(
        'AcceptPrePrepare',
        came === undefined || came.from === from ? proposal : { ...proposal, from: came.from },
      );
    },
    AcceptBatch(node, { digest, requests }) {
      const { self, state } = node;
      const { view } = state;
      const { last, votes } = mailboxOf(node);
      const names = readRequests(last);
      // The batch must come from the last received message, or from a pre-prepare that arrived before its NEW-VIEW and
      // is handled only now.
      const wasEarly = ({ sequence }: { readonly sequence: number }) =>
        votes.find({ from: primaryIn(setting, view), to: self, type: 'PrePrepare', view, sequence, digest })?.isEarly;
      const isReceived = names
        ? JSON.stringify(names) === JSON.stringify(readRequests({ requests }))
        : assignmentsOf(state).some(wasEarly);
      if (!isReceived) node.refuse('AcceptBatch', 'only the batch in the last message that it received');
      node.take('AcceptBatch', { digest, requests });
    },
    Prepared(node, event) {
      const primary = cluster.nodes[primaryIn(setting, event.view)] as NodeId;
      if (!event.by.includes(primary)) node.refuse('Prepared', `to prepare only with the pre-prepare of ${primary}`);
      count(node, 'Prepare', event);
    },
    CommittedLocal: (node, event) => count(node, 'Commit', event),
    LearnDecision(node, event) {
      const decision = { ...toSpecAssignment(event), by: event.by.map((id) => node.numberOf(id)) };
      const reports = event.by.map(
        (id) => [id, { ...decision, type: 'Decided', from: node.numberOf(id), to: node.self, view: 0 }] as const,
      );
      if (node.allows('LearnDecision', decision))
        mustHave(
          node,
          'LearnDecision',
          'a decision with DECIDED messages',
          reports.filter(([, { from }]) => from !== node.self),
        );
      node.take('LearnDecision', decision);
    },
    Execute: (node, { sequence, digest, requests, skipped }) =>
      node.take('Execute', { sequence, digest: toSpecDigest(digest), requests: [...requests, ...skipped] }),
    TakeCheckpoint(node, { sequence, digest: history }) {
      signatures?.add(node.self, { sequence, history });
      node.take('TakeCheckpoint', { sequence, history });
    },
    StabilizeCheckpoint(node, { sequence, digest: history, by }) {
      const { checkpoints } = mailboxOf(node);
      const checkpoint = { sequence, history, by: by.map((id) => node.numberOf(id)) };
      countCheckpoints(node, checkpoint);
      const unheard = by.filter(
        (id) => node.numberOf(id) !== node.self && !checkpoints.mayHave(sequence, history, node.numberOf(id)),
      );
      node.take('StabilizeCheckpoint', checkpoint);
      if (unheard.length > 0) {
        const came = describeReceived(unheard, (id) => checkpoints.mismatch(sequence, history, node.numberOf(id)));
        node.refuse('StabilizeCheckpoint', `to count only CHECKPOINTs that it received; ${came}`);
      }
      mailboxOf(node).forgetUpTo(sequence);
    },
    InstallState(node, { sequence, digest: history }) {
      signatures?.add(node.self, { sequence, history });
      countCheckpoints(node, { sequence, history });
      node.take('InstallState', { sequence, history });
    },
    StartViewChange(node, { view }) {
      collectViewChanges(node, view);
      node.take('ViewChange', { view });
    },
    EnterView(node, { view, stable, proposals }) {
      const beginning = { view, minS: stable, prePrepares: proposals.map(toSpecAssignment) };
      const primary = primaryIn(setting, view);
      if (primary === node.self) {
        for (const proposal of beginning.prePrepares) signatures?.add(primary, { view, ...proposal });
        collectViewChanges(node, view);
        return node.take('NewView', beginning);
      }
      const fitting = mailboxOf(node).newViews.filter(
        (message) => message.from === primary && beganWith(beginning, message),
      );
      // Choose the NEW-VIEW that the replica acted on. The reference implementation enters a view immediately, so for
      // it only the last matching one counts. Other implementations may have acted on any valid one.
      const valid =
        setting.bounds.trace === 'exact' ? undefined : fitting.find((message) => node.allows('HandleNewView', message));
      if (fitting.length > 0) return node.take('HandleNewView', valid ?? fitting.at(-1));
      const claimed = { view, active: true, slots: [], ...begunWith(node.state, beginning) };
      node.refuse(
        'HandleNewView',
        `to enter the view only with the content of a NEW-VIEW from ${nodeName(primary)}`,
        claimed,
      );
    },
    Turn(node, { behaviour }) {
      if (behaviour === null) return;
      node.take('Turn');
      mailboxOf(node).isTraitor = node.state.turned === true;
      if (node.state.turned) node.turn();
    },
  };

  return {
    specification,
    events,
    describeEvent,
    describeState,
    kinds: KINDS,
    starts: true,
    digest: hashOf,
    cutsAfter: ['NewView', 'HandleNewView', 'Recover', 'Turn'],
    message: (_, from, to) => toSpecMessage(reader, from, to),
    isAuthentic: ({ type }) => type !== 'Other',
    inside: (message) =>
      message.type === 'NewView'
        ? message.prePrepares.map((carried) => ({ ...message, type: 'PrePrepare', ...carried }))
        : undefined,
    same(own, told) {
      if (own.type !== told.type) return false;
      if (isVote(own) && isVote(told))
        return own.sequence === told.sequence && own.view === told.view && own.digest === told.digest;
      if (own.type !== 'ViewChange' || told.type !== 'ViewChange') return hashOf(own) === hashOf(told);
      return isSameViewChange(own.content, told.content, mailboxes[own.from]?.hasRestarted === true);
    },
    receive(node, recorded, event) {
      const mailbox = mailboxOf(node);
      const message = signatures?.verified(recorded) ?? recorded;
      const { message: content } = event as Event<'Receive'>;
      mailbox.hear(node.state, message, content);
      node.defer(message);
      // If this message completes the proof of a checkpoint, deliver the CHECKPOINTs now. The proof moves the high
      // watermark, but the replica records no event for that.
      const { proved } = mailbox.checkpoints;
      if (proved > provedBy(node.state))
        countCheckpoints(node, { sequence: proved, history: (content as { digest: string }).digest });
    },
    send(node, message) {
      const { self, state } = node;
      if (message.type === 'Other') return;
      if (message.from !== self) return node.take('SendAgain', message);
      mailboxOf(node).tell(state, message);
      if (message.type === 'ViewChange') {
        signatures?.add(self, message.content);
        if (message.content.stable <= provedBy(state)) return node.send(message, 'ViewChange');
        return node.refuse(
          'ViewChange',
          `only a VIEW-CHANGE with checkpoint ${state.low}, or with a later checkpoint that other replicas have proved stable`,
        );
      }
      if (node.trySend(message)) return;
      // Accept a message that the outbox may have dropped. Many votes can queue behind a slow disk while later views
      // replace their assignments, so `SendAgain` no longer allows them.
      if (node.mayHaveSent(message) && !node.allows('SendAgain', message)) return node.send(message);
      if (message.type !== 'NewView') return node.take('SendAgain', message);
      // Record the primary's own VIEW-CHANGE as signed. After a restart, the primary may never have sent it as a
      // separate message.
      for (const change of message.viewChanges) if (change.replica === self) signatures?.add(self, change);
      if (message.view < state.view) node.take('SendAgain', message);
      else announce(node, message);
    },
  };
}
