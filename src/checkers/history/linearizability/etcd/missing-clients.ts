import { count, grouped } from '../../../../core/kernel/count.js';
import { mayChange } from '../../../models/etcd-store.js';
import type { EtcdOperation } from './contradiction.js';
import type { Watch } from './watch-records.js';

/**
 * With at least this many values that no request wrote, missing files are more likely than a store that invents values.
 */
const FOREIGN_VALUES = 3;

/** Why a history seems to lack the operations of some clients. */
export interface MissingClients {
  /** False if a buggy store that changes keys on its own could produce the same history. */
  readonly certain: boolean;
  readonly text: string;
}

/** Detects a partial report, such as the file of a single client. Returns undefined if the report seems complete. */
export function missingClients(
  operations: readonly EtcdOperation[],
  watches: readonly Watch[],
): MissingClients | undefined {
  const written = new Set<string>();
  const answered = new Set<number>();
  let changes = 0;
  let last = 1;
  let busyUntil = Number.NEGATIVE_INFINITY;
  let concurrent = false;
  for (const { input, output, call, return: returned = call } of operations) {
    if (mayChange(input)) changes++;
    if (mayChange(input) && output?.txn?.failure === false) answered.add(output.revision);
    last = Math.max(last, output?.revision ?? 0);
    concurrent ||= call < busyUntil;
    busyUntil = Math.max(busyUntil, returned);
    for (const step of input.f === 'txn' ? [...input.then, ...input.otherwise] : []) {
      if (step.kind === 'put') written.add(step.value);
    }
  }
  const foreign = new Set<number>();
  // Set if a value that one of the known requests wrote appears at a revision that no answer accounts for. The store
  // may then have applied a request twice.
  let isOwnSeen = false;
  const see = ({ value, revision }: { readonly value?: string; readonly revision: number }) => {
    if (value === undefined || answered.has(revision)) return;
    if (written.has(value)) isOwnSeen = true;
    else foreign.add(revision);
  };
  for (const { output } of operations) {
    for (const { found } of output?.past ? [output.past] : (output?.txn?.results ?? [])) found.forEach(see);
  }
  // If the report has watches but no operations, the watches are judged alone, and their values do not count as
  // foreign.
  for (const { responses } of operations.length > 0 ? watches : [])
    for (const { events } of responses) events.forEach(see);
  const tooFew = last - 1 > changes;
  if (!tooFew && foreign.size < FOREIGN_VALUES) return undefined;
  const certain = tooFew && (foreign.size >= FOREIGN_VALUES || !(concurrent || isOwnSeen));
  const evidence = tooFew
    ? `The revisions go up to ${grouped(last)}, but the history has only ${count(changes, 'request')} that can change anything`
    : `Clients saw ${count(foreign.size, 'value')} that no request wrote`;
  const cause = certain
    ? "other clients' operations are missing, so the answers were only compared with each other, key by key"
    : "either other clients' operations are missing, or the store made changes that nobody asked for";
  return { certain, text: `${evidence}: ${cause}. To include all clients, pass the folder of the whole report.` };
}
