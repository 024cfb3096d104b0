import type { Micros } from '../../../core/kernel/units.js';
import type { RunRecord } from '../../store/run-record.js';
import { parseStep } from '../../story/step-time.js';
import { findingsOf, shownAtUs } from '../../verdict/findings.js';
import type { Focus } from '../messages/messages.js';

/**
 * How many messages to show around an anomaly. Only the cause gets many, because a campaign writes hundreds of reports.
 */
const AROUND_CAUSE = 3000;
const AROUND_OTHERS = 100;
const MAX_MOMENTS = 60;

/** The times around which the page shows messages and logs: the one that the reader chose, and those of the anomalies and story steps. */
export function fociOf({ checks, story = [] }: RunRecord, aroundUs: Micros | undefined): Focus[] {
  const findings = findingsOf(checks);
  const anomalies = [...findings.map(({ anomaly }) => anomaly), ...findings.flatMap(({ others }) => others)];
  const steps = story.flatMap((step) => parseStep(step, Number.POSITIVE_INFINITY).timeUs ?? []);
  const moments = [...new Set([...anomalies.flatMap((anomaly) => shownAtUs(anomaly) ?? []), ...steps])].slice(
    0,
    MAX_MOMENTS,
  );
  return [
    ...(aroundUs === undefined ? [] : [{ momentUs: aroundUs, messages: AROUND_CAUSE }]),
    ...moments.map((momentUs, index) => ({ momentUs, messages: index === 0 ? AROUND_CAUSE : AROUND_OTHERS })),
  ];
}
