import { count, grouped } from '../../kernel/count.js';
import { mayChange } from '../models/etcd-store.js';
import type { EtcdOperation } from './contradiction.js';

/** Values that nobody wrote, from which missing files are more likely than a store that invents values. */
const FOREIGN_VALUES = 3;

/** Why a history seems to lack the operations of some clients. */
export interface MissingClients {
  /** False if a store that makes changes by itself would give the same history. */
  readonly certain: boolean;
  readonly text: string;
}

/** Tells a part of a report, such as the file of one client, from a whole one. */
export function missingClients(operations: readonly EtcdOperation[]): MissingClients | undefined {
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
  for (const { output } of operations) {
    for (const { found } of output?.past ? [output.past] : (output?.txn?.results ?? [])) {
      for (const { value, revision } of found) {
        if (value !== undefined && !written.has(value) && !answered.has(revision)) foreign.add(revision);
      }
    }
  }
  const tooFew = last - 1 > changes;
  if (!tooFew && foreign.size < FOREIGN_VALUES) return undefined;
  const certain = tooFew && (!concurrent || foreign.size >= FOREIGN_VALUES);
  const evidence = tooFew
    ? `The revisions go up to ${grouped(last)}, but the history has only ${count(changes, 'request')} that can change anything`
    : `Reads found ${count(foreign.size, 'value')} that no request wrote`;
  const cause = certain
    ? "other clients' operations are missing, so the answers were only compared with each other, key by key"
    : "either other clients' operations are missing, or the store made changes that nobody asked for";
  return { certain, text: `${evidence}: ${cause}. Check the folder of the whole report.` };
}
