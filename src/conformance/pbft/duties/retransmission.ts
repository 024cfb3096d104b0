import { entryAt } from '../../../../spec/log.js';
import type { PbftMessage } from '../../../../spec/pbft/messages.js';
import { carriedAt } from '../../../../spec/pbft/pre-prepares.js';
import { type Digest, itemAt, provedBy } from '../../../../spec/pbft/replica.js';
import { primaryIn } from '../../../../spec/pbft/setting.js';
import { requestName } from '../../../../spec/pbft/words.js';
import type { Rule } from '../../../../spec/specification.js';
import type { PbftStep } from '../../../core/history/pbft/steps.js';
import { NULL_DIGEST, readMissingSequences, readStatus, type StatusRef } from '../message.js';
import { mustKeepMessages } from '../network/mailbox.js';
import { isVote } from '../network/messages.js';
import { describeState } from '../words.js';
import type { DutyChecker, WatchedReplica } from './duties.js';
import { OwedMessages } from './owed-messages.js';

const rule = (name: string, section: string, statement: string): Rule => ({ name, section, statement });

const SEND_AGAIN = rule(
  'SendAgain',
  'thesis §4.5',
  'A replica sends a vote again only after another replica reports missing messages.',
);
const RESEND = rule(
  'Resend',
  'thesis §4.5',
  'If two STATUS messages in a row show that a peer lacks a message, a replica resends the missing message.',
);
const STATUS = rule('Status', 'thesis §4.5', 'A STATUS describes the current state of its sender.');
const FETCH_BATCH = rule(
  'FetchBatch',
  '§4.4',
  'If a new view proposes a batch that a replica lacks, the replica asks the others for that batch.',
);

/** A replica that lacks a batch must ask for it within this many STATUS messages to each other replica. */
const STATUS_ROUNDS = 2;

/** A message that must be retransmitted: a key made of its type and numbers, and a description for reports. */
type Lacked = readonly [key: string, what: string];

/** How often a vote was sent. */
interface Sends {
  readonly isCommit: boolean;
  readonly view: number;
  /** Number of STATUS messages that the replica had received when it decided on the vote. */
  readonly statuses: number;
  /** Number of sends, by receiver. */
  readonly times: number[];
}

/**
 * Checks retransmission (thesis §4.5): each replica reports its state in STATUS messages, and the others resend the
 * messages that it lacks. Each restart of the replica gets a new instance.
 */
export class RetransmissionChecker {
  private statuses = 0;
  /** The last STATUS that the replica received from each author. */
  private readonly lastStatuses: (StatusRef | undefined)[] = [];
  private readonly owed = new OwedMessages();
  /** The replica's own votes and how often it sent each, by sequence number. */
  private readonly votes = new Map<number, Sends[]>();
  /**
   * The batches that the replica lacks and has not asked for, each with the number of STATUS messages that failed to
   * ask for it.
   */
  private readonly unasked = new Map<Digest | null, number>();

  /** @param batches the batches that the replica is known to have */
  constructor(
    private readonly duties: DutyChecker,
    private readonly node: WatchedReplica,
    private readonly batches: ReadonlySet<Digest | null>,
  ) {}

  afterStep(event: PbftStep): void {
    const { unasked, votes, owed } = this;
    switch (event.name) {
      case 'InitReplica':
        for (const { sequence, view, prepared } of event.slots) {
          this.decides(sequence, view, false);
          if (prepared) this.decides(sequence, prepared.view, true);
        }
        break;
      case 'AcceptPrePrepare':
        this.decides(event.sequence, event.view, false);
        if (event.requests !== null) unasked.delete(event.digest);
        else if (event.digest !== NULL_DIGEST) unasked.set(event.digest, 0);
        break;
      case 'AcceptBatch':
        unasked.delete(event.digest);
        break;
      case 'Prepared':
        this.decides(event.sequence, event.view, true);
        owed.decides(`Commit ${event.view} ${event.sequence}`);
        break;
      case 'StabilizeCheckpoint':
        for (const sequence of votes.keys()) if (sequence <= event.sequence) votes.delete(sequence);
        break;
      case 'StartViewChange':
        owed.decides(`ViewChange ${event.view}`);
        break;
      case 'EnterView':
        unasked.clear();
    }
  }

  private decides(sequence: number, view: number, isCommit: boolean): void {
    this.votes.set(sequence, [
      ...(this.votes.get(sequence) ?? []),
      { isCommit, view, statuses: this.statuses, times: [] },
    ]);
  }

  /** Records a send. Returns whether the message is a vote that the replica has already sent to this receiver. */
  afterSend(message: PbftMessage, content: unknown): boolean {
    const { duties, node } = this;
    if (!this.owed.isEmpty) this.checkOvertaking(message);
    if (message.type === 'Other') {
      if (message.kind === 'Status') this.checkStatus(content);
      if (message.kind === 'FetchBatch') this.unasked.delete((content as { readonly digest: string }).digest);
    }
    if (!isVote(message) || message.from !== node.self) return false;
    const { type, view, sequence, to } = message;
    const sends = this.votes
      .get(sequence)
      ?.findLast((each) => each.view === view && each.isCommit === (type === 'Commit'));
    if (sends === undefined) return false;
    const before = sends.times[to] ?? 0;
    sends.times[to] = before + 1;
    if (before > this.statuses - sends.statuses) {
      const what = `${type === 'PrePrepare' ? 'pre-prepare' : type.toUpperCase()} for sequence number ${sequence} in view ${view}`;
      const due = `not to repeat this message, because it had already sent the message to ${duties.names([to])} and has received no STATUS since`;
      duties.report(node, { rule: SEND_AGAIN, due, did: `sent ${duties.names([to])} its ${what} again` });
    }
    return before > 0;
  }

  private checkOvertaking(message: PbftMessage): void {
    const { view, sequence } = (message.type === 'ViewChange' ? message.content : message) as {
      view?: number;
      sequence?: number;
    };
    const overdue = this.owed.sends(
      message.to,
      [message.type, view, sequence].filter((part) => part !== undefined).join(' '),
    );
    if (overdue === undefined) return;
    const to = this.duties.names([overdue.to]);
    const did = `did not send ${to} ${overdue.what}, although two STATUS messages in a row showed that ${to} lacked it`;
    this.duties.report(this.node, { rule: RESEND, since: overdue, due: `only to send ${to} ${overdue.what}`, did });
  }

  private checkStatus(content: unknown): void {
    const { duties, node, unasked } = this;
    const { state } = node;
    const told = readStatus(content);
    if (told === undefined) return;
    const { view, active, stable: low, executed } = told;
    if (view !== state.view || active !== state.active || low !== state.low || executed !== state.executed.length) {
      const did = `sent a STATUS that says: ${describeState({ view, active, low, executed: { length: executed } })}`;
      duties.report(node, { rule: STATUS, due: `only a STATUS that says: ${describeState(state)}`, did });
    }
    // Check that the replica asks for the next batch if it lacks it, in this STATUS or with a FETCH-BATCH (§4.4). It
    // need not ask for a batch that a proven checkpoint covers, because it may fetch the state instead.
    const sequence = state.executed.length + 1;
    const digest = carriedAt(state, sequence)?.digest ?? null;
    const omitted = unasked.get(digest);
    if (!duties.settings.isReference || !state.active || omitted === undefined || sequence <= provedBy(state)) return;
    unasked.delete(digest);
    if (readMissingSequences(content).includes(sequence)) return;
    if (omitted + 1 < STATUS_ROUNDS * (duties.cluster.nodes.length - 1)) unasked.set(digest, omitted + 1);
    else
      duties.report(node, {
        rule: FETCH_BATCH,
        due: `only to ask for the batch with digest ${requestName(digest)}, which view ${state.view} proposes at sequence number ${sequence}`,
        did: `sent ${STATUS_ROUNDS} rounds of STATUS messages without asking for the batch that it lacks at sequence number ${sequence}`,
      });
  }

  /**
   * Records a received STATUS. If its author lacks a message in two consecutive STATUS messages, this replica must
   * retransmit that message.
   */
  hearStatus(content: unknown, carrier: number): void {
    const { duties, node } = this;
    const { view, active, low, checkpoints } = node.state;
    this.statuses++;
    const told = duties.settings.isReference ? readStatus(content) : undefined;
    const author = duties.cluster.reader.nodeIndexOf((content as { readonly replica?: unknown }).replica);
    if (told === undefined || author < 0) return;
    const before = this.lastStatuses[author];
    // Forget the author's latest STATUS if this one was replayed by a traitor. The replica may ignore the replay or
    // treat it as the latest STATUS, and the check cannot tell which.
    this.lastStatuses[author] = carrier === author ? told : undefined;
    if (before === undefined || carrier !== author) return;
    const taken = [
      low,
      ...checkpoints.flatMap(({ sequence, replicas }) => (replicas.includes(node.self) ? sequence : [])),
    ];
    const lacked = taken
      .filter((sequence) => told.stable === before.stable && sequence > told.stable)
      .map((sequence): Lacked => [`Checkpoint ${sequence}`, `its CHECKPOINT for ${sequence}`]);
    if (told.view === before.view && told.active === before.active) {
      const isBehind = told.view < view || (told.view === view && !told.active);
      if (isBehind && !active) lacked.push([`ViewChange ${view}`, `its VIEW-CHANGE for view ${view}`]);
      if (isBehind && active && view > 0) lacked.push([`NewView ${view}`, `the NEW-VIEW of view ${view}`]);
      if (told.executed === before.executed && !(isBehind && active))
        lacked.push(...this.nextBatch(told, readMissingSequences(content)));
    }
    for (const [key, what] of lacked)
      this.owed.add({ to: author, key, what, timeUs: node.current.timeUs, eventNumber: node.eventNumber });
  }

  /**
   * The messages that the author of the STATUS `told` needs for its next sequence number. Only these must be
   * retransmitted; sending later ones too is optional.
   */
  private nextBatch(told: StatusRef, missing: readonly unknown[]): Lacked[] {
    const { state, self } = this.node;
    const { view, active } = state;
    const { setting } = this.duties.cluster;
    const sequence = told.executed + 1;
    if (!mustKeepMessages(setting.bounds.window, state, sequence)) return [];
    if (told.view !== view || !told.active || !active)
      return entryAt(state.executed, sequence)
        ? [[`Decided ${sequence}`, `the batch that it executed at sequence number ${sequence}`]]
        : [];
    const slot = itemAt(state.slots, sequence);
    if (slot === undefined) return [];
    const vote = (type: string, name: string): Lacked => [
      `${type} ${view} ${sequence}`,
      `${name} for sequence number ${sequence} in view ${view}`,
    ];
    const hasBatch = slot.digest !== null && this.batches.has(slot.digest);
    return [
      ...(hasBatch && missing.includes(sequence) ? [vote('PrePrepare', 'the pre-prepare')] : []),
      ...(primaryIn(setting, view) === self ? [] : [vote('Prepare', 'its PREPARE')]),
      ...(slot.phase === 'pre-prepared' ? [] : [vote('Commit', 'its COMMIT')]),
    ];
  }
}
