import { type Anomaly, type CheckResult, markedIn, notJudged, periodOf } from '../../../core/contracts/checker.js';
import { formatDuration, type Micros, msFromUs, showTime, usFromMs } from '../../../core/kernel/units.js';
import { AVAILABILITY_CHECK } from '../availability.js';
import { CATCH_UP_CHECK } from '../catch-up.js';
import { LEFT_BEHIND_RULE } from '../lag-under-load.js';
import { FAILED_TRIES_LIMIT } from './idle-requests.js';
import type { LastPhaseChecker } from './last-phase.js';
import { NEVER_SUCCEEDED_RULE, STUCK_RULE } from './service-goals.js';

export const AT_REST_CHECK = 'at-rest';

/**
 * The name of a fact of {@link AT_REST_CHECK}: how long the last phase took. Absent in runs that did not record that phase.
 */
export const REST_DURATION_FACT = 'restedMs';

/** The checks whose violations mean that the cluster was slow, unless the last phase finds that it is stuck. */
export const SLOW_SERVICE_CHECKS: readonly string[] = [AVAILABILITY_CHECK, 'steady-service', CATCH_UP_CHECK];

const NO_LONE_REQUESTS = ' Single requests were not tested, because a traitor need not answer them.';

/** For a run without a last phase: appends an `at-rest` result that says why it was not judged. */
export function withoutLastPhase(checks: readonly CheckResult[], reason: string): CheckResult[] {
  return [...checks, restNotJudged(reason, 0)];
}

/** Revises the results of a run's checks by what its last phase showed, and appends the result of `at-rest`. */
export function withLastPhase(checks: readonly CheckResult[], phase: LastPhaseChecker | undefined): CheckResult[] {
  if (!phase?.end || phase.convergence.pending()) {
    const waitedUs = phase?.end && phase.end.timeUs >= phase.deadlineUs ? phase.end.timeUs - phase.startUs : 0;
    const summary =
      waitedUs > 0
        ? `Without load, the cluster had not converged, but was not provably stuck, when Assay stopped waiting after ${formatDuration(waitedUs)}.`
        : "The record of the run's last phase is incomplete, so it does not show whether the cluster converged.";
    const facts = { [REST_DURATION_FACT]: msFromUs(waitedUs) };
    return [...checks, { checker: AT_REST_CHECK, verdict: 'unknown', summary, anomalies: [], facts }];
  }
  const tookUs = phase.end.timeUs - phase.startUs;
  const { failure } = phase.convergence;
  if (phase.run.wasSlow) {
    const told = checks.find(({ checker, verdict }) => verdict === 'invalid' && SLOW_SERVICE_CHECKS.includes(checker));
    const revised = checks.map((check) => (check === told ? stuckOrSlow(check, phase, tookUs) : check));
    return [
      ...revised,
      restNotJudged(
        'after the load had ended, Assay only retried the operations that the cluster had not served',
        tookUs,
      ),
    ];
  }
  const owner = failure?.weight === 'invalid' ? OWNERS[failure.rule] : undefined;
  if (!failure || owner === undefined) return [...checks, atRest(phase, tookUs)];
  const summary = `After all faults were healed and the load had ended, ${failure.said}.`;
  const title =
    failure.rule === STUCK_RULE ? `the cluster was stuck, not slow: without load, ${failure.said}` : failure.said;
  const anomalies = [anomalyOf(failure.rule, title, [`${showTime(phase.end.timeUs)}: ${failure.said}.`], phase)];
  const revised = checks.map((check): CheckResult => {
    const { checker, facts } = check;
    if (checker !== owner) return check;
    // Leave a check alone if it is already invalid: it has its own story, as `catch-up` does.
    return check.verdict === 'invalid'
      ? check
      : { checker, verdict: 'invalid', summary, anomalies, facts, ...markedIn([check]) };
  });
  return [...revised, restNotJudged(`${owner} failed first`, tookUs)];
}

/** For each of these rules, the check that reports its violation. `at-rest` reports all other rules. */
const OWNERS: Readonly<Record<string, string>> = {
  [STUCK_RULE]: AVAILABILITY_CHECK,
  [NEVER_SUCCEEDED_RULE]: AVAILABILITY_CHECK,
  [LEFT_BEHIND_RULE]: CATCH_UP_CHECK,
};

function stuckOrSlow(check: CheckResult, phase: LastPhaseChecker, tookUs: Micros): CheckResult {
  const { convergence, run, startUs } = phase;
  const { failure } = convergence;
  const { summary } = check;
  const anomalies = check.anomalies.map((each) =>
    check.checker === AVAILABILITY_CHECK ? withLateness(each, phase) : each,
  );
  const adding = (sentence: string): CheckResult => ({
    ...check,
    summary: `${summary} ${sentence}`,
    anomalies: anomalies.map((anomaly) => ({ ...anomaly, story: [...anomaly.story, sentence] })),
  });
  if (!failure) {
    // A later fault or heal, such as a restart, may have ended a hang.
    if (anomalies.some((each) => periodOf(each).toUs <= run.health.changedUs)) return { ...check, anomalies };
    return adding(
      `The cluster was slow, not stuck: without load, it had completed the missing work ${formatDuration(tookUs)} after the run.`,
    );
  }
  // In real time, only add the finding to the summary, without a `stuck` anomaly. Waiting long enough to prove that the
  // cluster is stuck would take too long.
  if (!run.virtualTime) return adding(`Without load, ${failure.said}.`);
  const story = [`${showTime(startUs + tookUs)}: ${failure.said}.`];
  const stuck = {
    ...anomalyOf(STUCK_RULE, `the cluster was stuck, not slow: without load, ${failure.said}`, story, phase),
    operations: anomalies[0]?.operations ?? [],
  };
  return { ...check, summary: `${summary} The cluster was stuck, not slow.`, anomalies: [stuck, ...anomalies] };
}

/**
 * Adds to the anomaly by how much the recovery missed its limit, estimated from the operations that were not served.
 */
function withLateness(anomaly: Anomaly, { run, unservedUs }: LastPhaseChecker): Anomaly {
  if (run.virtualTime) return anomaly;
  const { recoveryUs: fromUs, failures } = run.unserved;
  const limitUs = usFromMs(run.recoveryMs);
  const toUs = Math.max(fromUs + limitUs, failures.lastUs, unservedUs);
  return { ...anomaly, late: { fromUs, toUs, byUs: Math.max(toUs - fromUs - limitUs, limitUs / 10) } };
}

function atRest(phase: LastPhaseChecker, tookUs: Micros): CheckResult {
  const { convergence, loneRequests, settled, run } = phase;
  const base = { checker: AT_REST_CHECK, anomalies: [], facts: { [REST_DURATION_FACT]: msFromUs(tookUs) } };
  const violated = (rule: string, said: string, story: readonly string[], more = ''): CheckResult => {
    const nodes = convergence.failure?.nodes;
    const title = nodes ? said : `in a healthy cluster without load, ${said}`;
    const anomalies = [{ ...anomalyOf(rule, title, story, phase), ...(nodes && { nodes }) }];
    return { ...base, verdict: 'invalid', summary: `After the run, ${title}.${more}`, anomalies };
  };
  const { failure } = convergence;
  if (failure?.weight === 'unknown') {
    const reason = failure.rule === 'silent' ? 'node-not-back' : 'undecided';
    return { ...base, verdict: 'unknown', reason, summary: `The cluster did not converge: ${failure.said}.` };
  }
  if (failure) return violated(failure.rule, failure.said, [`${showTime(phase.startUs + tookUs)}: ${failure.said}.`]);
  const [problem] = loneRequests.problems;
  if (problem && loneRequests.isViolated) {
    const story = loneRequests.problems.map(({ said, requests = [] }, index) => {
      const asked = requests.length > 0 ? `Assay asked ${requests.join(', then ')}; ` : '';
      return `Try ${index + 1}: ${asked}${said}.`;
    });
    return violated(problem.rule, problem.said, story, ` ${FAILED_TRIES_LIMIT} attempts failed.`);
  }
  if (problem) {
    const summary = `Without load, ${problem.said}. Assay made no further attempt, so it is not known whether that would happen again.`;
    return { ...base, verdict: 'valid', caveat: 'warning', summary };
  }
  const warnings = [
    ...convergence.lacks.map(({ said }) => said),
    ...(loneRequests.warning ? [loneRequests.warning] : []),
  ];
  if (warnings.length > 0) {
    return { ...base, verdict: 'valid', caveat: 'warning', summary: `Without load, ${warnings.join('; ')}.` };
  }
  if (!settled) return restNotJudged(run.excuse ?? 'Assay did not wait for the nodes to agree', tookUs);
  const spared = run.promisesLoneRequests && run.health.copied.size > 0 ? NO_LONE_REQUESTS : '';
  const lacks = spared.trim() || `some nodes still waited for a later ${run.words.term}`;
  const lone = loneRequests.passed.size > 0 ? ` ${loneRequests.held}` : spared;
  return {
    ...base,
    verdict: 'valid',
    ...((spared !== '' || settled.hasWaitingNodes) && { caveat: 'not-judged', isPartial: true, lacks }),
    summary: `Without load, ${settled.held}.${lone}`,
  };
}

function restNotJudged(reason: string, tookUs: Micros): CheckResult {
  return notJudged(AT_REST_CHECK, reason, { [REST_DURATION_FACT]: msFromUs(tookUs) });
}

/**
 * Builds an anomaly of the last phase. It is dated at the end of the history, so that the report's story presents
 * earlier failures as its cause.
 */
function anomalyOf(kind: string, title: string, story: readonly string[], { startUs, end }: LastPhaseChecker): Anomaly {
  const waited = { fromUs: startUs, toUs: end?.timeUs ?? startUs };
  const ended = `${showTime(startUs)}: all faults were healed, and the load had ended. The later events are in liveness.ndjson.`;
  return { kind, title, story: [ended, ...story], operations: [], fromUs: startUs, toUs: startUs, waited };
}
