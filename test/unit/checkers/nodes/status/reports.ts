import {
  type ReplicationSettings,
  reportedStatusChecker,
  type StatusJudge,
} from '../../../../../src/checkers/nodes/status/reported-status.js';
import type { FaultEvent, NodeStatus, RunEvent } from '../../../../../src/core/history/events.js';
import type { Fault } from '../../../../../src/core/ports/faults.js';

const at = (seconds: number) => Math.round(seconds * 1_000_000);

export function status(seconds: number, node: string, more: Partial<NodeStatus>): RunEvent {
  return { kind: 'status', timeUs: at(seconds), node, status: { up: true, ...more } };
}

/** Both events of a fault. Each is recorded 0.1 s after it began. */
export function fault(from: number, until: number, given: Fault): [FaultEvent, FaultEvent] {
  const event = (seconds: number, phase: FaultEvent['phase']): FaultEvent => {
    const probe = { confirmed: true, detail: '' };
    const times = { beganUs: at(seconds), timeUs: at(seconds + 0.1) };
    return { kind: 'fault', ...times, id: at(from), nemesis: given.kind, phase, fault: given, probe };
  };
  return [event(from, 'inject'), event(until, 'heal')];
}

export const killed = (from: number, ...nodes: string[]) => fault(from, from + 0.5, { kind: 'kill', nodes });

/** The check of three nodes after these events, in the order of their times. */
export function judged(
  events: readonly (RunEvent | RunEvent[])[],
  more: Partial<ReplicationSettings> = {},
): StatusJudge {
  const replication = { nodes: ['n1', 'n2', 'n3'], quorum: 2, losses: [], ...more };
  const judge = reportedStatusChecker(undefined, undefined, undefined, replication);
  for (const event of events.flat().sort((left, right) => left.timeUs - right.timeUs)) judge.observe(event);
  return judge;
}

/** The kind of the first violation, or else the check's mark. */
export function markAfter(...given: Parameters<typeof judged>): string {
  const { anomalies, caveat, verdict } = judged(...given).conclude();
  return anomalies[0]?.kind ?? caveat ?? verdict;
}
