import type { Rule } from '../../../../spec/specification.js';
import type { PbftStep } from '../../../core/history/pbft/steps.js';
import { formatDuration, type Micros } from '../../../core/kernel/units.js';
import type { Mailbox } from '../network/mailbox.js';
import type { DutyChecker, WatchedReplica } from './duties.js';

const BACK_OFF: Rule = {
  name: 'BackOff',
  section: '§4.5.2',
  statement: 'If a view change brings no progress in time, a replica uses a longer timeout for the next view change.',
};
const NEW_VIEW_TIMER: Rule = {
  name: 'NewViewTimer',
  section: '§4.5.2',
  statement: 'Once a quorum has left the earlier views, a replica waits for the NEW-VIEW only until its timeout.',
};

/** Tolerance: a replica may wait `factor` times its timeout, plus `rounds` rounds of STATUS messages. */
const SLACK = { factor: 1.25, rounds: 3 } as const;

/**
 * Whether the replica may be joining a view change of others (§4.5.2): it may have received VIEW-CHANGEs from f+1
 * replicas for this view or later ones, at least one for exactly this view.
 */
export function mayJoinViewChange({ viewChanges }: Mailbox, view: number, weak: number): boolean {
  return (
    viewChanges.some((heard) => heard.mayAskFor(view)) &&
    viewChanges.filter((heard) => heard.mayHaveLeftFor(view)).length >= weak
  );
}

/** Checks one replica's view-change timer (§4.5.2). */
export class TimerChecker {
  /** Whether the replica has started a view change, and has neither made progress nor restarted since. */
  private isStalled = false;
  /**
   * The shortest timeout that the replica has used for a view change so far, and the timeout of its latest view change.
   */
  private shortestUs = Number.POSITIVE_INFINITY;
  private timeoutUs: Micros | undefined;
  /** Number of STATUS messages that the replica has sent while its timer should have been running. */
  private statusesWaited = 0;

  constructor(
    private readonly duties: DutyChecker,
    private readonly node: WatchedReplica,
    private readonly mailbox: Mailbox,
  ) {}

  afterStep(event: PbftStep): void {
    const { name } = event;
    if (name === 'CommittedLocal' || name === 'Execute' || name === 'InstallState' || name === 'InitReplica')
      this.isStalled = false;
    if (name === 'InitReplica' || name === 'StartViewChange') this.statusesWaited = 0;
    if (name !== 'StartViewChange') return;
    const { view, timeoutUs } = event;
    const { duties, shortestUs } = this;
    // Require only that a backed-off timeout exceeds the shortest one. An implementation may choose any growth rate and
    // any cap.
    const isShort = timeoutUs !== undefined && timeoutUs <= shortestUs && Number.isFinite(shortestUs);
    if (this.isStalled && isShort && !mayJoinViewChange(this.mailbox, view, duties.cluster.setting.quorums.weak)) {
      duties.report(this.node, {
        rule: BACK_OFF,
        due: `only a timeout above ${formatDuration(shortestUs)}, because its last view change brought no progress`,
        did: `started a view change to view ${view} with a timeout of ${formatDuration(timeoutUs)}`,
      });
    }
    this.shortestUs = Math.min(shortestUs, timeoutUs ?? shortestUs);
    this.timeoutUs = timeoutUs;
    this.isStalled = true;
  }

  /**
   * Checks that the replica does not wait too long for a NEW-VIEW. The wait is measured by counting the STATUS messages
   * that it sends. The STATUS timer shares its clock with the view-change timer, so the count is right even if that
   * clock runs slow or the process is paused.
   */
  afterStatus(): void {
    const { duties, timeoutUs, mailbox } = this;
    const { isReference, statusUs } = duties.settings;
    const { honest, quorums } = duties.cluster.setting;
    const { view, active } = this.node.state;
    if (active || !isReference || statusUs === undefined || timeoutUs === undefined) return;
    // Count only honest senders: a traitor's VIEW-CHANGE may contain forged signatures.
    const of = honest.filter((other) => duties.isHonest(other) && (mailbox.viewChanges[other]?.latest ?? -1) >= view);
    const rounds = Math.ceil((SLACK.factor * timeoutUs) / statusUs) + SLACK.rounds;
    if (of.length + 1 < quorums.quorum || ++this.statusesWaited !== rounds * (honest.length - 1)) return;
    duties.report(this.node, {
      rule: NEW_VIEW_TIMER,
      of,
      due: `only to leave view ${view} after ${formatDuration(timeoutUs)}, because it has VIEW-CHANGEs from ${duties.names(of)} for view ${view} or later`,
      did: `still waited for view ${view} after ${rounds} rounds of STATUS messages, ${formatDuration(statusUs)} apart`,
    });
  }
}
