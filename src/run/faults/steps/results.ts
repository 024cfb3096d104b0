// What has become of a run's scripts, given what its checks have found.

import { EVIDENCE_CHECK } from '../../../checkers/evidence/evidence.js';
import type { CheckResult } from '../../../core/contracts/checker.js';
import { count } from '../../../core/kernel/count.js';
import type { CaseResult } from '../../../results/store/cases.js';
import type { RunRecord } from '../../../results/store/run-record.js';
import { type Finding, findingsOf, isRule, provenAtUs } from '../../../results/verdict/findings.js';
import { CONFORMANCE_CASES } from '../../../scenarios/conformance/index.js';
import type { PlayedScript } from './player.js';
import { withNames } from './steps.js';

type Checks = RunRecord['checks'] | readonly CheckResult[];

/** Undefined if the run has ended first. */
function resultOf(
  { name, outcome, elections, rules = [], endedUs = 0 }: PlayedScript,
  checks: Checks,
): CaseResult | undefined {
  // A check keeps only the first departure of each kind, so one from an earlier script may stand for one from this.
  const departure = checks
    .flatMap(({ marked = [] }) => marked)
    .find(
      ({ reason, kind, fromUs = 0 }) => reason === 'no-safety-property' && rules.includes(kind) && fromUs <= endedUs,
    );
  if (!outcome || outcome.result === 'ruled-out' || !departure) return outcome && { name, ...outcome, elections };
  const reason = `no harm followed a departure from ${departure.kind}: ${departure.title}`;
  return { name, result: 'not-reached', reason, departure: departure.kind, elections };
}

/** The script with the last step before the first violation has failed. Later ones met a damaged cluster, and do not count. */
export function casesOf(scripts: readonly PlayedScript[], checks: RunRecord['checks']): CaseResult[] {
  const resultsOf = (some: readonly PlayedScript[]) => some.flatMap((each) => resultOf(each, checks) ?? []);
  const findings = findingsOf(checks);
  if (findings.length === 0) return resultsOf(scripts);
  const violationUs = Math.min(...findings.map(({ anomaly }) => provenAtUs(anomaly)));
  const lastSteps = ({ attempts }: PlayedScript) =>
    attempts.map((steps) => steps.filter(({ timeUs }) => timeUs <= violationUs)).findLast(({ length }) => length > 0);
  const at = scripts.findLastIndex(lastSteps);
  const failed = scripts[at];
  if (!failed) return [];
  const { name, elections, attempts, casts } = failed;
  const begun = lastSteps(failed) ?? [];
  const attempt = attempts.findIndex(([first]) => first === begun[0]);
  const steps = attempts[attempt]?.map((step) => ({ ...step, text: withNames(step.text, casts[attempt] ?? []) }));
  const { rule, section } = CONFORMANCE_CASES.find((each) => each.name === name) ?? {};
  const played = begun.map(({ text }) => text);
  const own = rule && { rule, section, ...(isUnrelated(failed, findings) && { isUnrelated: true as const }) };
  return [...resultsOf(scripts.slice(0, at)), { name, result: 'failed', played, steps, ...own, elections }];
}

/**
 * Whether the violations have another explanation than the case's rule: a file that a power failure has
 * replaced by an older one. A witness's word, or a broken rule of Raft, outweighs that.
 */
function isUnrelated({ outcome }: PlayedScript, findings: readonly Finding[]): boolean {
  if (outcome?.departure || findings.slice(0, 1).some(({ anomaly }) => isRule(anomaly.kind))) return false;
  return findings.some(({ anomaly }) => anomaly.circumstances?.staleFiles?.length);
}

/**
 * Adds to the check of evidence how many leaders the scripts have elected, and which have not passed. If one of those is
 * required, the check is unknown.
 */
export function withScriptResults(checks: readonly CheckResult[], scripts: readonly PlayedScript[]): CheckResult[] {
  const elections = scripts.reduce((sum, each) => sum + each.elections, 0);
  const missed = scripts.flatMap((script) => {
    const { result, step, reason = 'the run ended first' } = resultOf(script, checks) ?? {};
    const how = step ? `stalled at "${step}"` : 'did not pass';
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
