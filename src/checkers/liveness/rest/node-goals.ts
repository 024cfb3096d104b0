import type { QuiescenceEvent } from '../../../core/history/liveness-events.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { formatDuration, type Micros, usFromMs } from '../../../core/kernel/units.js';
import type { CatchUpChecker } from '../catch-up.js';
import { FAR, type FarBehindChecker } from '../far-behind.js';
import { LEFT_BEHIND_RULE } from '../lag-under-load.js';
import type { ConvergenceGoal } from './pending.js';
import { type IsOverdue, STUCK_RULE } from './service-goals.js';
import type { LatestStatuses } from './statuses.js';

const POLL_US = usFromMs(1000);

/** The goal for nodes that were left behind during the run: they get more time to catch up, now without load. */
export function lateCatchUpGoal(
  catchUp: CatchUpChecker,
  statuses: LatestStatuses,
  patience: IsOverdue,
): ConvergenceGoal {
  let waited: { readonly sinceUs: Micros; readonly untilUs: Micros } | undefined;
  const lack: ConvergenceGoal['lack'] = () => {
    const [node] = catchUp.leftBehind();
    if (!node || !waited || !patience(waited.sinceUs, waited.untilUs)) return undefined;
    const said = `${node} did not catch up in another ${formatDuration(waited.untilUs - waited.sinceUs)}`;
    return { rule: STUCK_RULE, weight: 'invalid', said };
  };
  return {
    lack,
    observe({ kind, timeUs }) {
      if (kind !== 'statuses') return;
      statuses.tell(catchUp, timeUs);
      waited = { sinceUs: waited?.sinceUs ?? timeUs, untilUs: timeUs };
    },
    pending() {
      const isBehind = !waited || catchUp.isWaiting() || catchUp.leftBehind().length > 0;
      return isBehind && !lack() ? { kind: 'statuses', pauseUs: POLL_US } : undefined;
    },
  };
}

/**
 * The goal that every node catches up, for a run that did not wait for that after its final reads. A node counts as
 * stuck only if it makes no progress while new updates succeed, because a leader need not tell idle followers about a
 * commit.
 */
export function catchUpGoal(catchUp: CatchUpChecker, statuses: LatestStatuses): ConvergenceGoal {
  let polls = 0;
  let updates = 0;
  return {
    observe(event) {
      if (event.kind === 'asked' && event.answer.type === 'ok' && event.operation.f !== 'read') updates++;
      if (event.kind !== 'statuses') return;
      polls++;
      statuses.tell(catchUp, event.timeUs);
    },
    pending() {
      if (polls === 0) return { kind: 'statuses', pauseUs: 0 };
      return catchUp.isWaiting() ? { kind: 'statuses', pauseUs: POLL_US / 4, nudges: polls % 4 === 0 } : undefined;
    },
    lack() {
      const said = catchUp.conclude().anomalies.find((each) => !catchUp.foundUnderLoad().includes(each))?.title;
      return said === undefined
        ? undefined
        : { rule: LEFT_BEHIND_RULE, said, weight: updates > 0 ? 'invalid' : 'warning' };
    },
  };
}

/** How many polls a lagging node gets before any update is sent. */
const QUIET_POLLS = 4;

/** An index that has not risen after this many operations does not count them. */
const OPERATIONS_FOR_A_RISE = 300;

/**
 * The goal that no node stands still while the others go far ahead. As long as one is behind, operations follow each
 * other without a pause, so that a node which waits for the next checkpoint gets it.
 *
 * @param nowUs the time of the phase's latest event
 */
export function farBehindGoal(checker: FarBehindChecker, nowUs: () => Micros, untilUs: () => Micros): ConvergenceGoal {
  let polls = 0;
  let polledUs: Micros = 0;
  let asked = 0;
  let rises: number | undefined;
  let isOver = false;
  return {
    observe({ kind, timeUs }) {
      rises ??= checker.rises;
      if (kind === 'asked') asked++;
      // A stored run may have ended without waiting for this goal. `catch-up` then names the node as not checked.
      if (kind === 'rested') isOver = true;
      if (kind !== 'statuses') return;
      polls++;
      polledUs = timeUs;
      isOver = timeUs >= untilUs() || (asked >= OPERATIONS_FOR_A_RISE && checker.rises === rises);
      if (isOver) checker.giveUp(timeUs);
    },
    pending() {
      // Only a poll renews what is known, and an operation may take long.
      const awaited = isOver ? [] : checker.awaited(polls > 0 ? polledUs : nowUs());
      if (awaited.length === 0) return undefined;
      if (polls < QUIET_POLLS) return { kind: 'statuses', pauseUs: POLL_US / QUIET_POLLS };
      // Reads need not advance the index.
      const isFar = asked >= 4 * FAR.operations || awaited.every(({ distance }) => distance >= FAR.operations);
      if (isFar) return { kind: 'statuses', pauseUs: POLL_US, nudges: true };
      return nowUs() < polledUs + POLL_US ? { kind: 'update' } : { kind: 'statuses', pauseUs: 0 };
    },
    lack: () => checker.violation && { rule: LEFT_BEHIND_RULE, weight: 'invalid', said: checker.violation.title },
  };
}

/**
 * The goal for a node that was not added back: the harness keeps asking the leader to add it, until the node is a
 * member or has made progress.
 */
export function rejoinGoal(node: NodeId, statuses: LatestStatuses, patience: IsOverdue): ConvergenceGoal {
  let first: { readonly timeUs: Micros; readonly commitIndex: number | undefined } | undefined;
  let lastUs: Micros = 0;
  let isMet = false;
  const lack: ConvergenceGoal['lack'] = () => {
    if (isMet || !first || !patience(first.timeUs, lastUs)) return undefined;
    const said = `${node} was not added and made no progress in another ${formatDuration(lastUs - first.timeUs)}`;
    return { rule: STUCK_RULE, weight: 'invalid', said };
  };
  return {
    lack,
    observe(event: QuiescenceEvent) {
      if (event.kind === 'change') isMet ||= event.change.node === node && event.reply.confirmed;
      if (event.kind !== 'statuses') return;
      const { up, commitIndex } = statuses.of(node);
      first ??= { timeUs: event.timeUs, commitIndex };
      lastUs = event.timeUs;
      // A node that the harness has left down cannot make progress, so the goal counts as met.
      isMet ||= !up || commitIndex !== first.commitIndex;
    },
    pending: () => (isMet || lack() ? undefined : { kind: 'member', node }),
  };
}
