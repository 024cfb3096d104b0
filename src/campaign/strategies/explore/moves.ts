import { type NodeId, nodeIdsOfRun } from '../../../core/kernel/ids.js';
import { msFromUs, usFromMs } from '../../../core/kernel/units.js';
import { type Fault, type FaultKind, linksBetween, USUAL_DAMAGES } from '../../../core/ports/faults.js';
import type { ScheduledFault } from '../../../results/store/schedule.js';
import type { ScheduledRun } from '../../../results/store/schedule-file.js';
import type { InjectionPoint } from '../../runs/observers/moment.js';

/** A fault that can be injected at a moment. */
export interface FaultMove {
  readonly name: string;
  readonly kind: FaultKind;
  /** Whether the fault stays until a later move heals it. Otherwise it is healed as soon as its probe has ended. */
  readonly stays: boolean;
  /** Undefined if the move does not fit the moment. */
  fault(moment: InjectionPoint, nodes: readonly NodeId[], horizonMs: number): Fault | undefined;
}

/**
 * The delay of the move `overtake`. It is longer than a round trip with an fsync, so that the other nodes' answers
 * arrive first.
 */
const OVERTAKEN_MS = 40;

export const FAULT_MOVES: readonly FaultMove[] = [
  // A cut drops the messages in flight, so no other node learns of the isolated node's last step.
  { name: 'isolate', kind: 'cut', stays: true, fault: ({ node }, nodes) => cutOff([node], nodes) },
  {
    name: 'isolate-pair',
    kind: 'cut',
    stays: true,
    // Among three nodes, that would only isolate the third.
    fault: ({ node, to }, nodes) => (to && nodes.length > 3 ? cutOff([node, to], nodes) : undefined),
  },
  { name: 'crash', kind: 'power', stays: true, fault: ({ node }) => ({ kind: 'power', nodes: [node] }) },
  { name: 'reboot', kind: 'power', stays: false, fault: ({ node }) => ({ kind: 'power', nodes: [node] }) },
  { name: 'pause', kind: 'pause', stays: true, fault: ({ node }) => ({ kind: 'pause', nodes: [node] }) },
  {
    name: 'lose',
    kind: 'cut',
    stays: false,
    fault: ({ node, to }) => (to ? { kind: 'cut', links: [{ from: node, to }] } : undefined),
  },
  { name: 'overtake', kind: 'reorder', stays: false, fault: (moment) => late(moment, OVERTAKEN_MS) },
  {
    name: 'hold',
    kind: 'reorder',
    stays: false,
    fault: (moment, _, horizonMs) => late(moment, Math.round(horizonMs / 2)),
  },
];

/**
 * The moves for guests: a power failure also does all the usual damage to their files. The shrinker later removes any
 * damage that a violation does not need.
 */
export const GUEST_MOVES: readonly FaultMove[] = FAULT_MOVES.map((move) =>
  move.kind === 'power'
    ? { ...move, fault: ({ node }) => ({ kind: 'power', nodes: [node], damage: USUAL_DAMAGES }) }
    : move,
);

export interface MoveAtMoment {
  readonly moment: InjectionPoint;
  readonly move: FaultMove;
  /** Whether the active faults are healed at the same time. */
  readonly heals: boolean;
}

/**
 * Extends the run by one fault. Its events stay the same up to the moment, because the simulator is deterministic.
 *
 * @param horizonMs how long the run continues after the moment
 */
export function withAddedFault(
  run: ScheduledRun,
  { moment, move, heals }: MoveAtMoment,
  horizonMs: number,
): ScheduledRun | undefined {
  const fault = move.fault(moment, nodeIdsOfRun(run), horizonMs);
  if (fault === undefined) return undefined;
  // Start a delay just before the moment, so that it is active when the message is sent. All other faults start just
  // after it.
  const fromUs = moment.atUs + (fault.kind === 'reorder' ? -1 : 1);
  const timeLimitMs = Math.ceil(msFromUs(fromUs)) + horizonMs;
  const endUs = usFromMs(timeLimitMs);
  const earlier = run.schedule.faults.map((each) =>
    each.untilUs === usFromMs(run.timeLimitMs) ? { ...each, untilUs: heals ? fromUs : endUs } : each,
  );
  const added: ScheduledFault = { fromUs, untilUs: move.stays ? endUs : fromUs, nemesis: move.name, fault };
  return { ...run, timeLimitMs, schedule: { faults: [...earlier, added] } };
}

function cutOff(side: readonly NodeId[], nodes: readonly NodeId[]): Fault | undefined {
  const others = nodes.filter((node) => !side.includes(node));
  return others.length > 0 ? { kind: 'cut', links: linksBetween(side, others) } : undefined;
}

/**
 * Delays the message of this moment. Uses the fault `reorder`, because `delay` measures the link first and would miss
 * the message.
 */
function late({ node, to }: InjectionPoint, byMs: number): Fault | undefined {
  return to ? { kind: 'reorder', links: [{ from: node, to }], probability: 1, byMs } : undefined;
}
