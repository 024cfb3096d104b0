import type { Micros } from '../../../core/kernel/units.js';
import type { RunRecord } from '../../store/run-record.js';
import { findingsOf, shownAtUs } from '../../verdict/findings.js';
import type { Focus } from '../messages/read-traffic.js';

/**
 * How many messages to show around an anomaly. Only the cause gets many, because a campaign writes hundreds of reports.
 */
const AROUND_CAUSE = 3000;
const AROUND_OTHERS = 100;
const MAX_ANOMALIES = 60;

/** The times around which the page shows messages and logs: the one that the reader chose, and those of the anomalies. */
export function fociOf({ checks }: RunRecord, aroundUs: Micros | undefined): Focus[] {
  const findings = findingsOf(checks);
  const anomalies = [...findings.map(({ anomaly }) => anomaly), ...findings.flatMap(({ others }) => others)];
  const moments = [...new Set(anomalies.flatMap((anomaly) => shownAtUs(anomaly) ?? []))].slice(0, MAX_ANOMALIES);
  return [
    ...(aroundUs === undefined ? [] : [{ momentUs: aroundUs, messages: AROUND_CAUSE }]),
    ...moments.map((momentUs, index) => ({ momentUs, messages: index === 0 ? AROUND_CAUSE : AROUND_OTHERS })),
  ];
}
