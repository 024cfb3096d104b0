// Tells the violations of a run as one story: the first rule that broke, and what followed up to the harm.
import type { Micros } from '../../core/kernel/units.js';
import type { RunRecord } from '../store/run-record.js';
import {
  type Finding,
  findingsOf,
  isRule,
  isWrongAnswer,
  provenAtUs,
  quotedRuleOf,
  worstFindingsFirst,
} from '../verdict/findings.js';
import { failedCaseOf } from './failed-case.js';

type Told = Pick<RunRecord, 'checks' | 'cases'> & Partial<Pick<RunRecord, 'options'>>;

export interface BrokenRule extends Pick<Finding, 'checker' | 'anomaly'> {
  /** Whether it departs from the specification without being a violation by itself. */
  readonly isDeparture?: boolean;
}

export interface Cause {
  readonly first: BrokenRule;
  /** The next rules that broke, and then the worst answer that a client got. */
  readonly effects: readonly BrokenRule[];
}

/** An earlier departure may have nothing to do with the violation. */
const DEPARTURE_WITHIN_US: Micros = 5_000_000;
const MOST_RULES = 3;

/** Undefined unless the run's trouble begins with a broken rule. */
export function causeOfRun(run: Told): Cause | undefined {
  const findings = findingsOf(run.checks);
  const [earliest] = findings;
  if (!earliest) return undefined;
  const first = departureBefore(earliest, run) ?? earliest;
  if (!isRule(first.anomaly.kind) || isWrongAnswer(first)) return undefined;
  const harm = worstFindingsFirst(run).find(isWrongAnswer);
  const timeOf = ({ anomaly }: BrokenRule) => provenAtUs(anomaly);
  // Several checks may report one step.
  const rules = [first, ...findings.filter((each) => isRule(each.anomaly.kind) && !isWrongAnswer(each))]
    .filter((each, at, all) => all.findIndex((other) => timeOf(other) === timeOf(each)) === at)
    .filter((each) => !harm || timeOf(each) <= timeOf(harm));
  return { first, effects: [...rules.slice(1, 1 + MOST_RULES), ...(harm ? [harm] : [])] };
}

/** The last departure before a violation. In a case, it must have come during the same steps. */
function departureBefore({ anomaly: violation }: Finding, run: Told): BrokenRule | undefined {
  if (!isRule(violation.kind) && violation.operations.length === 0) return undefined;
  const untilUs = provenAtUs(violation);
  const sinceUs = failedCaseOf(run)?.steps[0]?.timeUs ?? untilUs - DEPARTURE_WITHIN_US;
  return run.checks
    .flatMap(({ checker, marked = [] }) => marked.map((anomaly) => ({ checker, anomaly, isDeparture: true })))
    .filter(({ anomaly }) => anomaly.reason === 'no-safety-property' && isRule(anomaly.kind))
    .filter(({ anomaly }) => sinceUs <= provenAtUs(anomaly) && provenAtUs(anomaly) < untilUs)
    .sort((left, right) => provenAtUs(left.anomaly) - provenAtUs(right.anomaly))
    .at(-1);
}

/** The sentence that quotes the rule. A refused step may be named after its theme, such as `PreVote`, and quote its own rule. */
export function ruleSentenceOf({ anomaly }: BrokenRule): string | undefined {
  if (anomaly.messages) return `${anomaly.kind}: ${anomaly.story.at(-1)}`;
  return quotedRuleOf(anomaly) ?? anomaly.story.find((sentence) => /^[A-Z]\w+ \([^)]*\): /.test(sentence));
}
