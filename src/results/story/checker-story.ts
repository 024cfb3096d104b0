import { withoutJson } from '../../core/kernel/log-lines.js';
import { showTime } from '../../core/kernel/units.js';
import { isBuiltInCheck } from '../properties/claims.js';
import { brokenRuleClause, type Finding, isWrongAnswer, provenAtUs } from '../verdict/findings.js';
import { parseStep, ROUNDING_US } from './step-time.js';

type Anomaly = Finding['anomaly'];

/** A checker's story as the reader sees it. */
export interface CheckerStory {
  /** The numbered steps. The last one states the failure. */
  readonly steps: readonly string[];
  /** What the checker concluded from a wrong answer, such as the weaker guarantees that still hold. */
  readonly remarks: readonly string[];
}

/** "0.963 s to 0.972 s: …", "from 0.963 s: …" */
const DATED = /^(from )?\d+\.\d{3} s\b/i;

/**
 * Makes a checker's story end with the failure. Checkers end theirs with a rule, a log or their conclusions, and stored
 * runs and plugins do so too. The steps keep their numbers.
 *
 * @param form `brief` takes the shorter story, if there is one
 */
export function checkerStoryOf(finding: Pick<Finding, 'checker' | 'anomaly'>, form?: 'brief'): CheckerStory {
  const { anomaly } = finding;
  const story = (form && anomaly.brief) ?? anomaly.story;
  // Only Assay's own checkers are known to date each step. A plugin's sentence without a time may be the decisive one.
  const dated =
    isWrongAnswer(finding) && isBuiltInCheck(finding.checker) ? story.findLastIndex((step) => DATED.test(step)) : -1;
  const steps = dated < 0 ? story : story.slice(0, dated + 1);
  const isStated = [anomaly.title, anomaly.title.replace(/ at \d+\.\d{3} s/, '')].some((title) =>
    steps.at(-1)?.includes(title + brokenRuleClause(anomaly)),
  );
  return { steps: isStated ? steps : [...steps, failureStep(anomaly, steps)], remarks: story.slice(steps.length) };
}

function failureStep(anomaly: Anomaly, before: readonly string[]): string {
  const provenUs = provenAtUs(anomaly);
  // A failure after the load is dated at the end of the history, before its own steps.
  const isLatest = before.every((step) => (parseStep(step, provenUs).timeUs ?? 0) <= provenUs + ROUNDING_US + 1);
  const isDated = Number.isFinite(provenUs) && isLatest;
  const text = `${withoutJson(isDated ? titleInStory(anomaly) : anomaly.title)}${brokenRuleClause(anomaly)}`;
  return isDated ? `${showTime(provenUs)}: ${text}.` : `In the end, ${text}.`;
}

/** An anomaly's title without the time with which its step begins. */
export function titleInStory(anomaly: Anomaly): string {
  const timeUs = provenAtUs(anomaly);
  return Number.isFinite(timeUs) ? anomaly.title.replace(` at ${showTime(timeUs)}`, '') : anomaly.title;
}
