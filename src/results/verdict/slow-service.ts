import type { Anomaly, CheckResult } from '../../core/contracts/checker.js';
import { REAL_TIMERS } from '../../core/contracts/protocol.js';
import { formatDuration, type Micros, showTime } from '../../core/kernel/units.js';
import type { RunRecord } from '../store/run-record.js';

const SERVICE_CHECKERS: readonly string[] = ['availability', 'steady-service', 'catch-up'];

/** Anomalies of other checkers that say only that something took too long. */
const TOO_SLOW: readonly string[] = ['too-unavailable', 'stable-latency'];

/** The code of the error with which a run ends if a node does not start in time. */
export const NOT_READY = 'not-ready';

/** The kind of anomaly of a cluster that does not serve even without load. */
export const STUCK = 'stuck';

/** What a cluster did after the run, without load. */
export interface SecondLook {
  /** What it still did not do: "n2 did not catch up in another 5 min". Undefined if it was only slow. */
  readonly stuck: string | undefined;
  readonly tookUs: Micros;
}

/**
 * Whether the run is invalid only because its service was slow, which more load than the system was made for may excuse. A cluster
 * that is stuck is not slow. Only a run in virtual time that has no `error` has looked for that.
 */
export function isOnlySlow({ verdict, checks }: Pick<RunRecord, 'verdict' | 'checks'>): boolean {
  const violated = checks.filter((check) => check.verdict === 'invalid');
  return (
    verdict === 'invalid' &&
    violated.every(
      ({ checker, anomalies }) => SERVICE_CHECKERS.includes(checker) && !anomalies.some(({ kind }) => kind === STUCK),
    )
  );
}

/**
 * The checks of a run on an overloaded machine: those that a lack of time can fail decide nothing.
 *
 * @param sign what showed the overload: "timers were 40 ms late"
 */
export function withoutSlowness(
  { checks, error }: { readonly checks: readonly CheckResult[]; readonly error?: RunRecord['error'] },
  sign: string,
): CheckResult[] {
  const excused = ({ checker, summary, facts }: Pick<CheckResult, 'checker' | 'summary' | 'facts'>): CheckResult => ({
    ...{ checker, verdict: 'unknown', reason: 'overloaded', anomalies: [], facts },
    summary: `The machine was overloaded (${sign}), which may explain this: ${summary}`,
  });
  const isSlow = ({ checker, verdict, reason, anomalies }: CheckResult): boolean =>
    verdict === 'invalid'
      ? SERVICE_CHECKERS.includes(checker) ||
        (anomalies.length > 0 && anomalies.every(({ kind }) => TOO_SLOW.includes(kind)))
      : reason === 'node-not-back';
  const start = error?.code === NOT_READY ? [excused({ checker: 'start', summary: error.message, facts: {} })] : [];
  return [...start, ...checks.map((check) => (isSlow(check) ? excused(check) : check))];
}

/** Nodes that wait for real timers cannot serve in virtual time, so their lack of service proves nothing. */
export function withRealTimersBlamed(checks: readonly CheckResult[]): CheckResult[] {
  const cause = checks.find(({ checker }) => checker === REAL_TIMERS);
  return checks.map((check) => {
    const { checker, verdict, summary, facts } = check;
    if (!cause || verdict !== 'invalid' || !SERVICE_CHECKERS.includes(checker)) return check;
    return {
      checker,
      verdict: 'unknown',
      anomalies: [],
      facts,
      summary: `${cause.summary} That may explain this: ${summary}`,
    };
  });
}

export function availabilityIn(checks: readonly CheckResult[]): CheckResult | undefined {
  return checks.find(({ checker }) => checker === 'availability');
}

/**
 * The checks of a run that {@link isOnlySlow} so far, or not invalid. The first violated one now says whether the cluster was stuck or
 * slow. If there is none, a stuck cluster violates `availability`.
 */
export function withSecondLook(checks: readonly CheckResult[], look: SecondLook, endUs: Micros): CheckResult[] {
  const violated = checks.find(({ verdict }) => verdict === 'invalid');
  const told = violated ?? (look.stuck === undefined ? undefined : availabilityIn(checks));
  return checks.map((check) => {
    if (check !== told) return check;
    const { checker, summary, anomalies, facts } = check;
    if (look.stuck === undefined) {
      const slow = `The cluster was slow, not stuck: without load, it had done what was missing ${formatDuration(look.tookUs)} after the run.`;
      const retold = anomalies.map((anomaly) => ({ ...anomaly, story: [...anomaly.story, slow] }));
      return { ...check, summary: `${summary} ${slow}`, anomalies: retold };
    }
    const stuck: Anomaly = {
      kind: STUCK,
      title: `the cluster was stuck, not slow: without load, ${look.stuck}`,
      story: [
        `${showTime(endUs)}: the run ended, and with it all load. The history does not show what followed.`,
        `${showTime(endUs + look.tookUs)}: ${look.stuck}.`,
      ],
      operations: anomalies[0]?.operations ?? [],
      fromUs: endUs,
      toUs: endUs,
    };
    if (!violated) {
      const alone = `After all faults were healed and the load had ended, ${look.stuck}.`;
      return { checker, verdict: 'invalid', summary: alone, anomalies: [stuck], facts };
    }
    return { ...check, summary: `${summary} The cluster was stuck, not slow.`, anomalies: [stuck, ...anomalies] };
  });
}
