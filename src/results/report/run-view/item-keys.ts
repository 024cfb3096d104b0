import type { Finding } from '../../verdict/findings.js';
import type { RunView } from './run-view.js';

// Keys name the items of the timeline's event list, for the page's "Show" buttons and for its URL.

export function anomalyKey({ run }: RunView, anomaly: Finding['anomaly']): string {
  const all = run.checks.flatMap(({ anomalies, marked = [] }) => [...anomalies, ...marked]);
  return `anomaly-${all.indexOf(anomaly) + 1}`;
}

/** @param story the key of an anomaly, for a step of that anomaly's proof */
export function stepKey(index: number, story = 'story'): string {
  return `${story}-step-${index + 1}`;
}

export function faultKey({ id }: { readonly id: number }): string {
  return `fault-${id}`;
}
