import type { ClientRequest } from '../../core/contracts/protocol.js';
import type { Value } from '../../core/history/events.js';
import { hash53 } from '../../core/kernel/hash.js';

/** A 53-bit hash that identifies a command in traces. Computed once per command, when it enters a log. */
export function commandDigest({ operation, session }: ClientRequest): number {
  const what = `${operation.f}\n${operation.key ?? ''}\n${textOf(operation.value)}`;
  return hash53(session === undefined ? what : `${what}\n${session.client}\n${session.serial}`);
}

function textOf(value: Value | undefined): string {
  return typeof value === 'number' ? String(value) : (JSON.stringify(value) ?? '');
}
