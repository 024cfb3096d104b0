import { pluralOf } from '../kernel/count.js';

/** A claim about the system that a check can confirm or refute. Results open with a table of them. */
export interface Property {
  /** The name that the field uses: "Election Safety". Checks that give the same name share a row. */
  readonly name: string;
  /** One plain sentence: "A term has at most one leader." */
  readonly statement: string;
  /** Where it is defined: a path such as `spec/raft/invariants.ts`, or a web address. */
  readonly link?: string | undefined;
}

/**
 * What a check says of one property in one run. The check's verdict and anomalies decide whether the property held.
 *
 * @example
 * const judged: JudgedProperty = {
 *   name: 'Monotonic reads',
 *   statement: 'A client never reads an older value after a newer one.',
 *   evidence: { count: 120, unit: 'read' },
 * };
 */
export interface JudgedProperty extends Property {
  /** How much the check examined. `unit` is a singular noun. With a count of 0, the property was not checked. */
  readonly evidence: { readonly count: number; readonly unit: string };
  /** The kinds of anomaly that break it. Default: each kind that no other property of the check lists. */
  readonly brokenBy?: readonly string[] | undefined;
  /** What the check lacked, as a clause: "needs two reads of a key". With evidence, the property was checked in part. */
  readonly lacks?: string | undefined;
  /** Whether the check's warnings are about other rules, so that they cast no doubt on this property. Default: false. */
  readonly isBesideWarnings?: boolean | undefined;
}

/** @param ifNone what is lacking if the count is 0 */
export function claim(
  property: Property,
  count: number,
  unit: string,
  ifNone = `there were no ${pluralOf(unit)} to check`,
): JudgedProperty {
  return { ...property, evidence: { count, unit }, ...(count === 0 && { lacks: ifNone }) };
}

export function inManual(name: string, section: string, statement: string): Property {
  return { name, statement, link: `src/manual/20-checks.md#${section}` };
}

export function inSpec(protocol: string, name: string, statement: string): Property {
  return { name, statement, link: `spec/${protocol}/invariants.ts` };
}
