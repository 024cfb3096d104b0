// What has become of a run's scripts, given what its checks have found.

import { EVIDENCE_CHECK } from '../../../checkers/evidence/evidence.js';
import type { CheckResult } from '../../../core/contracts/checker.js';
import { parseStep } from '../../../core/contracts/raft-steps.js';
import { count } from '../../../core/kernel/count.js';
import type { CaseResult } from '../../../results/store/cases.js';
import type { RunRecord } from '../../../results/store/run-record.js';
import { findingsOf, provenAtUs } from '../../../results/verdict/findings.js';
import { type CaseCluster, findCase } from '../../../scenarios/conformance/index.js';
import { hasBrokenOwnRule } from './blame.js';
import type { Attempt, PlayedScript } from './player.js';
import { withNames } from './steps.js';
import { RECOVERIES } from './witnesses.js';

type Checks = RunRecord['checks'] | readonly CheckResult[];

/** Undefined if the run has ended before any decision. */
function resultOf(
  { name, outcome, elections, attempts, rules = [], endedUs = 0 }: PlayedScript,
  checks: Checks,
): CaseResult | undefined {
  if (!outcome) {
    const { wrongAt, steps = [] } = attempts.find((each) => each.wrongAt && !RECOVERIES.includes(each.wrongAt)) ?? {};
    const step = steps.find(({ text, isStalled }) => isStalled && parseStep(text).verb === wrongAt)?.text;
    const reason = 'the run ended after this wrong decision';
    return step === undefined ? undefined : { name, result: 'departed', step, reason, departure: step, elections };
  }
  const departures = checks
    .flatMap(({ marked = [] }) => marked)
    .filter(
      ({ reason, kind, fromUs = 0 }) => reason === 'no-safety-property' && rules.includes(kind) && fromUs <= endedUs,
    );
  const [earlier] = departures;
  const own = departures.find((each) => provenAtUs(each) >= (attempts[0]?.steps[0]?.timeUs ?? Infinity));
  // The witness has shown that the other half elects nobody, which makes that design safe.
  if (own?.kind === 'CommitByHalf' && outcome.result === 'passed')
    return {
      name,
      result: 'not-reached',
      reason: `${own.title}; if that is by design, declare \`quorums\``,
      elections,
    };
  if (own && outcome.result !== 'ruled-out') {
    const reason = `no harm followed a departure from ${own.kind}: ${own.title}`;
    return { name, result: 'departed', reason, departure: own.kind, elections };
  }
  if (!earlier || outcome.result !== 'passed') return { name, ...outcome, elections };
  // A check keeps only the first departure of each kind.
  const reason = `an earlier departure from ${earlier.kind} could hide another: ${earlier.title}`;
  return { name, result: 'not-reached', reason, elections };
}

/**
 * The first violation ends the script with the last step before it. Later ones met a damaged cluster, and do not count.
 * That script has failed, unless it is a case of the suite and nothing shows that its own rule was broken.
 */
export function casesOf(
  scripts: readonly PlayedScript[],
  checks: RunRecord['checks'],
  cluster: CaseCluster = {},
): CaseResult[] {
  const resultsOf = (some: readonly PlayedScript[]) => some.flatMap((each) => resultOf(each, checks) ?? []);
  const findings = findingsOf(checks);
  if (findings.length === 0) return resultsOf(scripts);
  const violationUs = Math.min(...findings.map(({ anomaly }) => provenAtUs(anomaly)));
  const begunIn = ({ steps }: Attempt) => steps.filter(({ timeUs }) => timeUs <= violationUs);
  const lastAttemptOf = ({ attempts }: PlayedScript) => attempts.findLast((each) => begunIn(each).length > 0);
  const at = scripts.findLastIndex(lastAttemptOf);
  const failed = scripts[at];
  const attempt = failed && lastAttemptOf(failed);
  if (!attempt) return [];
  const { name, text, rules, elections } = failed;
  const begun = begunIn(attempt);
  const known = findCase(name, text, cluster);
  const isOwn = !known || hasBrokenOwnRule(failed, known, checks);
  const result: CaseResult = {
    name,
    ...(isOwn ? { result: 'failed' } : { result: 'not-reached', reason: 'another violation ended it' }),
    played: begun.map((step) => step.text),
    steps: begun.map((step) => ({ ...step, text: withNames(step.text, attempt.cast) })),
    ...(rules?.length && { rules: [...rules] }),
    ...(known && { rule: known.rule, section: known.section }),
    elections,
  };
  return [...resultsOf(scripts.slice(0, at)), result];
}

/**
 * Adds to the check of evidence how many leaders the scripts have elected, and which have not passed. If one of those is
 * required, the check is unknown.
 */
export function withScriptResults(checks: readonly CheckResult[], scripts: readonly PlayedScript[]): CheckResult[] {
  const elections = scripts.reduce((sum, each) => sum + each.elections, 0);
  const missed = scripts.flatMap((script) => {
    const { result, step, reason = 'the run ended first' } = resultOf(script, checks) ?? {};
    const stopped = result === 'departed' ? 'saw a wrong decision' : 'stalled';
    const how = step ? `${stopped} at "${step}"` : 'did not pass';
    return result === 'passed' ? [] : { ...script, sentence: `script "${script.name}" ${how}: ${reason}.` };
  });
  const required = missed.find(({ isOptional }) => !isOptional);
  const others = missed.flatMap((each) => (each === required ? [] : `The ${each.sentence}`));
  return checks.map((check): CheckResult => {
    if (check.checker !== EVIDENCE_CHECK) return check;
    const summary = [check.summary, `The steps elected ${count(elections, 'leader')}.`, ...others].join(' ');
    if (!required) return { ...check, summary };
    const { caveat: _, reason = 'thin-evidence', ...rest } = check;
    return { ...rest, verdict: 'unknown', reason, summary: `Inconclusive: the ${required.sentence} ${summary}` };
  });
}
