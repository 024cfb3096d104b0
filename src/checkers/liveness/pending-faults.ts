// A fault is recorded only after its probe, so a history that ends during the load may lack the cause of a finding.
import { type Anomaly, allMarked, type CheckResult, periodOf } from '../../core/contracts/checker.js';
import type { Micros } from '../../core/kernel/units.js';
import type { HealthTracker } from './health.js';

/** Every injection and heal that began before this time is in the history. It is never later than the load's end. */
export function faultsKnownUntilUs({ loadEndUs, timeline }: HealthTracker): Micros {
  if (loadEndUs !== undefined) return loadEndUs;
  // Faults are numbered from 1 as they begin, so a missing number is an injection that is still under way.
  const injections = timeline.spans.map(({ inject }) => inject).sort((left, right) => left.id - right.id);
  const beforeGap = injections.findLast(({ id }, index) => id === index + 1);
  // The heal of a fault in force may have begun at any time.
  return Math.min(beforeGap?.beganUs ?? 0, ...timeline.inForce.map(({ inject }) => inject.timeUs));
}

/** Whether this is a finding of the load that no unrecorded fault can explain. */
export function isConfirmed(anomaly: Anomaly, health: HealthTracker): boolean {
  return periodOf(anomaly).toUs <= faultsKnownUntilUs(health);
}

/**
 * The result of a check with findings, of which only the confirmed ones count.
 *
 * @param symptom what the check saw: "The nodes stopped making progress"
 */
export function resultOfFindings(
  found: Pick<CheckResult, 'checker' | 'facts' | 'anomalies' | 'properties'>,
  health: HealthTracker,
  symptom: string,
): CheckResult {
  const anomalies = found.anomalies.filter((each) => health.loadEndUs !== undefined || isConfirmed(each, health));
  const others = found.anomalies.filter((each) => !anomalies.includes(each));
  const base = { ...found, ...allMarked({ anomalies: others }, 'cut-off'), anomalies };
  const [first] = anomalies;
  if (first) return { ...base, verdict: 'invalid', summary: `${first.title}.` };
  const summary = `The run was interrupted. ${symptom}, but the cause may be a fault that Assay had not yet recorded.`;
  return { ...base, verdict: 'unknown', summary };
}
