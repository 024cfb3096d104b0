import { fileURLToPath } from 'node:url';
import { checkTlaTrace, type TlaTraceOptions } from '../../../../src/conformance/tla/check-tla-trace.js';
import type { CheckResult } from '../../../../src/core/contracts/checker.js';
import { written } from '../quint/support.js';

/** One of the small specifications and traces in `scenarios/tla/cases`. */
export function caseFile(name: string): string {
  return fileURLToPath(new URL(`../../../scenarios/tla/cases/${name}`, import.meta.url));
}

export function traceFile(events: readonly unknown[]): string {
  return written({ 'trace.ndjson': events.map((event) => `${JSON.stringify(event)}\n`).join('') })[0] as string;
}

/** Writes `My.tla` with this body, and other files beside it. Returns its path. */
export function moduleWith(body: string, others: Readonly<Record<string, string>> = {}): string {
  return written({ 'My.tla': `---- MODULE My ----\n${body}\n====\n`, ...others })[0] as string;
}

export async function checked(
  spec: string,
  events: readonly unknown[],
  options: Omit<TlaTraceOptions, 'spec'> = {},
): Promise<CheckResult> {
  return (await checkTlaTrace([traceFile(events)], { ...options, spec })).checks[0] as CheckResult;
}
