import type { Micros } from '../../../core/kernel/units.js';
import type { RunRecord } from '../../store/run-record.js';
import { parseStep } from '../../story/step-time.js';
import { type Finding, findingsOf, shownAtUs } from '../../verdict/findings.js';
import type { FocusTime } from '../messages/messages.js';
import { selectedAtUs } from './anomaly-span.js';

/**
 * How many messages to show around an anomaly. Only the cause gets many, because a campaign writes hundreds of reports.
 */
const AROUND_CAUSE = 3000;
const AROUND_OTHERS = 100;
const MAX_MOMENTS = 60;

/**
 * The times around which the page shows messages and logs: the time that the reader chose, and those of the anomalies and
 * story steps. Faults are not among them, because reading the trace again would make a valid run about a sixth slower.
 */
export function focusTimesOf({ checks, story = [] }: RunRecord, aroundUs: Micros | undefined): FocusTime[] {
  const findings = findingsOf(checks);
  const repeats = findings.flatMap(({ checker, others }) => others.map((anomaly) => ({ checker, anomaly })));
  const timesOf = ({ checker, anomaly }: Pick<Finding, 'checker' | 'anomaly'>) =>
    [selectedAtUs(checker, anomaly), shownAtUs(anomaly)].filter((timeUs) => timeUs !== undefined);
  const steps = story.flatMap((step) => parseStep(step, Number.POSITIVE_INFINITY).timeUs ?? []);
  const moments = [...new Set([...findings.flatMap(timesOf), ...steps, ...repeats.flatMap(timesOf)])].slice(
    0,
    MAX_MOMENTS,
  );
  return [
    ...(aroundUs === undefined ? [] : [{ momentUs: aroundUs, messages: AROUND_CAUSE }]),
    ...moments.map((momentUs, index) => ({ momentUs, messages: index === 0 ? AROUND_CAUSE : AROUND_OTHERS })),
  ];
}
