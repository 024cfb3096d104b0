import type { Micros } from '../kernel/units.js';
import type { MachineId } from '../ports/programs.js';

/** The kinds of assertions in Antithesis's format. */
export const ASSERTION_TYPES = ['Always', 'AlwaysOrUnreachable', 'Sometimes', 'Reachable', 'Unreachable'] as const;
export type AssertionType = (typeof ASSERTION_TYPES)[number];

/** `declared`: the program has only said that it has the assertion. A reached `Unreachable` is `false`. */
export const ASSERTION_OUTCOMES = ['declared', 'true', 'false'] as const;

/** An assertion in the code of a program under test. */
export interface Assertion {
  readonly type: AssertionType;
  /** It tells the assertion from all others. */
  readonly message: string;
  readonly file?: string | undefined;
  readonly line?: number | undefined;
}

/** What a program has said about one of its assertions. */
export interface AssertionReport extends Assertion {
  readonly outcome: (typeof ASSERTION_OUTCOMES)[number];
  /** As JSON. Only if the assertion is broken. */
  readonly details?: string | undefined;
}

export interface AssertionEvent extends AssertionReport {
  readonly kind: 'assertion';
  readonly timeUs: Micros;
  readonly node: MachineId;
  /** Present if it is broken, but only reports an injected error, or comes from a traitor. */
  readonly excuse?: 'bad-disk' | 'traitor' | undefined;
}

export function isBroken({ type, outcome }: Pick<AssertionReport, 'type' | 'outcome'>): boolean {
  return outcome === 'false' && type !== 'Sometimes' && type !== 'Reachable';
}

export function keyOf({ type, message }: Assertion): string {
  return `${type} ${message}`;
}

/** "server/raft.go:4434", with the last folder only. Empty if the program has not named a file. */
export function sourceLocationOf({ file, line }: Assertion): string {
  if (file === undefined) return '';
  return `${file.split(/[/\\]/).slice(-2).join('/')}${line === undefined ? '' : `:${line}`}`;
}

/**
 * 'n1 broke its assertion "terms only rise" (Always, raft/log.go:12)'
 *
 * @param when " at 12.310 s"
 */
export function describeBrokenAssertion(event: AssertionEvent, when = ''): string {
  const where = [event.type, sourceLocationOf(event)].filter(Boolean).join(', ');
  return `${event.node} broke its assertion "${event.message}" (${where})${when}`;
}
