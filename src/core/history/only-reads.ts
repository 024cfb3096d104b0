import type { Operation } from './events.js';

/** Whether the operation is a read, or a transaction of reads. A node may answer it without contacting other nodes. */
export function onlyReads({ f, value }: Pick<Operation, 'f' | 'value'>): boolean {
  if (f !== 'txn') return f === 'read';
  return Array.isArray(value) && value.every((step) => Array.isArray(step) && step[0] === 'r');
}
