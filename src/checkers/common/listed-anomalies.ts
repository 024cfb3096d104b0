import type { Anomaly } from '../../core/contracts/checker.js';

/** Whether a check lists one more anomaly: after the first few, only one of a new kind, which the others must not hide. */
export function isWorthListing(kind: string, listed: readonly Anomaly[], few: number): boolean {
  return listed.length < few || listed.every((anomaly) => anomaly.kind !== kind);
}

/** Those of the anomalies that are {@link isWorthListing}. */
export function worthListing(anomalies: Iterable<Anomaly>, few: number): Anomaly[] {
  const listed: Anomaly[] = [];
  for (const anomaly of anomalies) if (isWorthListing(anomaly.kind, listed, few)) listed.push(anomaly);
  return listed;
}
