import { primaryIn } from '../../../../spec/pbft/setting.js';
import type { Rule } from '../../../../spec/specification.js';
import type { PbftStep, RequestRef } from '../../../core/history/pbft/steps.js';
import { formatDuration, type Micros, showTime } from '../../../core/kernel/units.js';
import type { Mailbox } from '../network/mailbox.js';
import type { DutyChecker, WatchedReplica } from './duties.js';
import { mayJoinViewChange } from './timers.js';

const NO_EARLY_VIEW_CHANGE: Rule = {
  name: 'NoEarlyViewChange',
  section: '§4.4, §4.5.2',
  statement:
    'A replica leaves a view by itself only after waiting a whole timeout for a request or a NEW-VIEW. The wait for a NEW-VIEW starts once a quorum has left the earlier views.',
};
const REQUEST_TIMER: Rule = {
  name: 'RequestTimer',
  section: '§4.4',
  statement: 'A backup that waits for a request and executes nothing starts a view change after its timeout.',
};

/** Tolerance: a backup may wait this many times its timeout. */
const SLACK = 1.25;

const NEVER = Number.POSITIVE_INFINITY;

/**
 * Checks that a replica's view-change timer fires neither early nor late. Needs virtual time. Each restart of the
 * replica gets a new instance.
 */
export class ViewChangeTimer {
  private view: number;
  private isActive: boolean;
  /**
   * When the replica entered its view. During a view change: the earliest time at which a quorum may have left the
   * earlier views.
   */
  private sinceUs: Micros = NEVER;
  /**
   * The timeout of the replica's latest view change. `isStalled` is true if the replica has made no progress since that
   * view change.
   */
  private timeoutUs: Micros;
  private isStalled = false;
  /** The clients whose requests the replica may be waiting for, oldest first. */
  private readonly waiting = new Map<string, { readonly sinceUs: Micros; timestamp: number }>();
  /** The time since which the replica's timer has certainly been running; `NEVER` if it may be stopped. */
  private runsUs: Micros = NEVER;

  constructor(
    private readonly duties: DutyChecker,
    private readonly node: WatchedReplica,
    private readonly mailbox: Mailbox,
    private readonly shortestUs: Micros,
  ) {
    this.view = node.state.view;
    this.isActive = node.state.active;
    this.timeoutUs = shortestUs;
    if (this.isActive) this.sinceUs = node.current.timeUs;
  }

  afterEvent(event: PbftStep): void {
    const { timeUs } = this.node.current;
    if (timeUs > this.runsUs + SLACK * this.timeoutUs) this.isLate();
    switch (event.name) {
      case 'Send': {
        const message = event.message as Partial<RequestRef> & { readonly type?: unknown };
        if (message.type !== 'Request') break;
        this.waitsFor(message as RequestRef, timeUs);
        if (this.isActive) this.runsUs = Math.min(this.runsUs, timeUs);
        break;
      }
      case 'AcceptPrePrepare':
        for (const request of event.requests ?? []) this.waitsFor(request, timeUs);
        break;
      case 'Execute':
        for (const { client, timestamp } of event.skipped.length === 0 ? event.requests : [])
          if (timestamp >= (this.waiting.get(client)?.timestamp ?? 0)) this.waiting.delete(client);
        this.progresses();
        break;
      case 'CommittedLocal':
      case 'InstallState':
        this.progresses();
        break;
      case 'StartViewChange':
        if (!mayJoinViewChange(this.mailbox, event.view, this.duties.cluster.setting.quorums.weak)) this.fires(timeUs);
        this.enters(event.view, NEVER);
        this.timeoutUs = Math.max(this.shortestUs, event.timeoutUs ?? this.timeoutUs * 2);
        this.isStalled = event.timeoutUs !== undefined;
        break;
      case 'EnterView':
        this.enters(event.view, timeUs);
        break;
      default:
        break;
    }
    if (this.sinceUs === NEVER && this.mayQuorumHaveLeft()) this.sinceUs = timeUs;
  }

  /**
   * Records that the replica waits for a request. A client's later request replaces its earlier one, and may restart
   * the timer.
   */
  private waitsFor({ client, timestamp }: RequestRef, timeUs: Micros): void {
    const known = this.waiting.get(client);
    if (known === undefined) this.waiting.set(client, { sinceUs: timeUs, timestamp });
    else {
      known.timestamp = Math.max(known.timestamp, timestamp);
      this.runsUs = NEVER;
    }
  }

  private progresses(): void {
    this.isStalled = false;
    this.runsUs = NEVER;
  }

  private enters(view: number, activeUs: Micros): void {
    this.view = view;
    this.isActive = activeUs !== NEVER;
    this.sinceUs = activeUs;
    this.runsUs = NEVER;
    this.waiting.clear();
  }

  private mayQuorumHaveLeft(): boolean {
    const left = this.mailbox.viewChanges.filter((heard) => heard.mayHaveLeftFor(this.view));
    return left.length + 1 >= this.duties.cluster.setting.quorums.quorum;
  }

  /**
   * Checks that the timer did not fire early. A primary is timed from the start of its view, because a trace does not
   * show which requests it has received.
   */
  private fires(timeUs: Micros): void {
    const { duties, node, view, isActive } = this;
    const isBackup = isActive && primaryIn(duties.cluster.setting, view) !== node.self;
    const fromUs = isBackup ? (this.waiting.values().next().value?.sinceUs ?? NEVER) : this.sinceUs;
    const leastUs = this.isStalled ? this.timeoutUs : this.shortestUs;
    if (timeUs - fromUs >= leastUs) return;
    const awaited = isActive ? 'a request' : 'the NEW-VIEW';
    const unfounded = isActive ? 'it was not waiting for any request' : 'no quorum had asked for that view';
    duties.suspect(node, Math.min(fromUs, timeUs), timeUs, {
      rule: NO_EARLY_VIEW_CHANGE,
      due: `to stay in view ${view} until it has waited ${formatDuration(leastUs)} for ${awaited}`,
      did:
        fromUs === NEVER
          ? `left view ${view}, although ${unfounded}`
          : `left view ${view} when it had waited only ${formatDuration(timeUs - fromUs)} for ${awaited}`,
    });
  }

  private isLate(): void {
    const { duties, node, view, runsUs, timeoutUs } = this;
    const dueUs = runsUs + SLACK * timeoutUs;
    this.runsUs = NEVER;
    duties.suspect(node, runsUs, dueUs, {
      rule: REQUEST_TIMER,
      due: `to leave view ${view} after ${formatDuration(timeoutUs)}, because it has waited for a request since ${showTime(runsUs)}`,
      did: `was still in view ${view} after ${formatDuration(dueUs - runsUs)} in which it had executed nothing`,
    });
  }
}
