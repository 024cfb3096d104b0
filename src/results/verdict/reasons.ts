// Every reason for which a finding does not count as a violation. `applyReasons` applies them.

import { LIVENESS_CHECKS } from '../../checkers/liveness/checks.js';
import type { ClientErrorTracker } from '../../checkers/liveness/client-errors.js';
import type { HealthTracker } from '../../checkers/liveness/health.js';
import { SLOW_SERVICE_CHECKS } from '../../checkers/liveness/rest/results.js';
import type { Anomaly, CheckResult, DoubtReason } from '../../core/contracts/checker.js';
import type { MarkReason } from '../../core/contracts/marks.js';
import { REAL_TIMERS } from '../../core/contracts/protocol.js';
import { formatDuration } from '../../core/kernel/units.js';
import { CLIENT_CHECK, explainsAnswers, explainsOutage } from './client-failures.js';
import { needsMissingEnd, type RunEnding } from './cut-off-checks.js';
import { isOnlySlow } from './slow-service.js';

/**
 * - `excused`: a correct system may do this. The check can be valid.
 * - `unproven`: it may be a bug, but the run cannot prove that. The check can be valid, with a warning.
 * - `inconclusive`: something other than the system may have caused it. The check is unknown.
 * - `consequence`: it follows from another finding, which is reported.
 */
export type VerdictEffect = 'excused' | 'unproven' | 'inconclusive' | 'consequence';

export interface ExcuseRule {
  readonly effect: VerdictEffect;
  /** Continues "Not counted as a violation because …". */
  readonly because: string;
  /** Why an inconclusive check is unknown. Default: `undecided`. */
  readonly unknownReason?: DoubtReason;
  /**
   * Whether the reason covers a finding; a text means yes, and gives the evidence. Absent if only the checker can know
   * that, and marks the finding itself.
   */
  readonly covers?: (
    finding: { readonly check: CheckResult; readonly anomaly: Anomaly },
    run: RunFacts & { readonly checks: CheckResult[] },
  ) => string | boolean;
}

/** What a run or its campaign knows besides the checks. */
export interface RunFacts extends RunEnding {
  /** How much time an overloaded machine has lost in a period. */
  readonly machine?: Pick<HealthTracker, 'lostUs'>;
  readonly clientErrors?: ClientErrorTracker;
  readonly isKnown?: (check: CheckResult, anomaly: Anomaly) => boolean;
  /** The findings that follow from known failures. */
  readonly consequences?: ReadonlySet<Anomaly>;
  readonly hasHeavyLoad?: boolean;
}

export const EXCUSE_RULES: Readonly<Record<MarkReason, ExcuseRule>> = {
  // Crashes, assertions and test commands
  'bad-disk': { effect: 'excused', because: "a fault had broken the node's disk" },
  'no-member': { effect: 'excused', because: 'the node had been removed from the cluster' },
  'lost-connection': { effect: 'excused', because: 'a thread had lost its connection' },
  shutdown: { effect: 'excused', because: 'the run was stopping the nodes' },
  traitor: { effect: 'excused', because: 'the node was a traitor' },
  'node-taken-away': { effect: 'excused', because: "a fault was killing or removing the command's node" },
  'companion-exit': { effect: 'unproven', because: 'the exit of an auxiliary machine is not necessarily a bug' },
  restarted: { effect: 'excused', because: 'the command exited during startup, and has a restart policy' },
  'harmless-line': { effect: 'excused', because: 'the adapter lists the line in `harmlessLines`' },
  'stalled-disk': {
    effect: 'excused',
    because: 'a fault had stalled the node, and the adapter lists the line in `diskStallLines`',
  },
  unclassified: {
    effect: 'unproven',
    because: 'a program may log a stack trace or a fatal line, and yet work correctly',
  },
  'ended-from-outside': {
    effect: 'inconclusive',
    because: 'the node lacked memory or space, or was killed from outside',
  },
  'never-ready': { effect: 'inconclusive', because: 'the node never answered, so its command may be wrong' },
  'broken-assertion': { effect: 'consequence', because: 'a failed assertion made the program stop' },

  // Replicas
  'lossy-design': { effect: 'excused', because: 'the adapter says that the system may lose data under these faults' },
  unsynced: { effect: 'excused', because: 'the node ended just after its report, and was not seen to finish storing' },
  unacknowledged: { effect: 'unproven', because: 'the node may never have acknowledged what it lost' },
  'unrepeated-digest': { effect: 'unproven', because: 'an index and its digest may have been read at different times' },
  'odd-status': { effect: 'unproven', because: "a field of the adapter's status seems not to mean what Assay expects" },

  // Traces and histories
  unrecorded: { effect: 'unproven', because: 'an unrecorded event could explain the finding' },
  'unknown-dequeue': { effect: 'excused', because: 'a dequeue with an unknown outcome may have taken the value' },
  'incomplete-record': { effect: 'inconclusive', because: 'the history or trace lacks what the check needs' },
  'timer-fault': { effect: 'excused', because: 'a fault had paused the node, or changed its clock or timeouts' },
  'no-safety-property': {
    effect: 'unproven',
    because: 'the step departs from the specification, but proves no broken safety property',
  },

  // Liveness
  unhealed: { effect: 'inconclusive', because: 'a fault may not have been healed' },
  'lasting-fault': { effect: 'unproven', because: 'an earlier fault or crash may still have had an effect' },
  'no-promise': { effect: 'unproven', because: 'the system promises no such time limit' },
  'other-node-served': {
    effect: 'unproven',
    because: 'another node, which the clients had not asked, was serving requests',
  },

  // Whole runs and campaigns
  'cut-off': {
    effect: 'inconclusive',
    unknownReason: 'cut-off',
    because: 'the run was cut off before its end',
    covers: ({ check, anomaly }, run) => !anomaly.isSafety && needsMissingEnd(check, run),
  },
  overloaded: {
    effect: 'inconclusive',
    unknownReason: 'overloaded',
    because: 'the machine was overloaded',
    covers({ anomaly: { late } }, { machine }) {
      if (!late || !machine) return false;
      const { fromUs, toUs, byUs } = late;
      const lostUs = machine.lostUs(fromUs, toUs);
      return lostUs >= Math.max(1, byUs) && `it lost ${formatDuration(lostUs)} of ${formatDuration(toUs - fromUs)}`;
    },
  },
  'real-timers': {
    effect: 'inconclusive',
    because: 'the nodes used real-time timers, which the simulator does not advance',
    covers: ({ check }, { checks }) =>
      SLOW_SERVICE_CHECKS.includes(check.checker) && checks.some(({ checker }) => checker === REAL_TIMERS),
  },
  'of-client': { effect: 'excused', because: 'it is a failure of the client program, not of the system' },
  'client-failed': {
    effect: 'inconclusive',
    because: 'the client program failed',
    covers({ check: { checker }, anomaly }, { checks, checkers = [] }) {
      const client = checks.find((check) => check.checker === CLIENT_CHECK);
      if (!client) return false;
      const isOutage =
        LIVENESS_CHECKS.includes(checker) ||
        checkers.some((each) => each.name === checker && each.class === 'liveness');
      return isOutage ? explainsOutage(client, checker, anomaly) : explainsAnswers(client, anomaly);
    },
  },
  'client-threw': {
    effect: 'inconclusive',
    because: "the client's own code kept throwing exceptions",
    covers: ({ anomaly }, { clientErrors }) => clientErrors?.behind(anomaly) ?? false,
  },
  'unparsed-reads': {
    effect: 'inconclusive',
    because: 'the clients wrote numbers, but every read returned text',
    covers: ({ anomaly }, { clientErrors }) => clientErrors?.textReads.behind(anomaly) ?? false,
  },
  known: {
    effect: 'excused',
    because: 'it is listed as a known failure',
    covers: ({ check, anomaly }, { isKnown }) => isKnown?.(check, anomaly) === true,
  },
  'after-known': {
    effect: 'consequence',
    because: 'it followed a known failure',
    covers: ({ anomaly }, { consequences }) => consequences?.has(anomaly) === true,
  },
  'heavy-load': {
    effect: 'inconclusive',
    because: "the load may have exceeded the system's capacity",
    covers: (_, { hasHeavyLoad = false, checks }) => hasHeavyLoad && isOnlySlow({ verdict: 'invalid', checks }),
  },
};
