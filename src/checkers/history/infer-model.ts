import { fields, type RunEvent, type Value } from '../../core/history/events.js';
import { balancesOf } from '../models/bank-operations.js';
import { isFinalRead } from '../models/event-pairs.js';
import { FINAL_READ } from '../models/history-words.js';
import { LOG_FUNCTIONS } from '../models/kafka-operations.js';
import type { ObjectName } from '../models/linearizable-objects.js';
import { tokenOf } from '../models/object-operations.js';
import type { GuaranteeName } from './guarantees/catalogue.js';
import type { LikelyGuarantees } from './guarantees/unstated-guarantee.js';
import type { TransactionModel } from './transactions/transaction.js';

/** Every name that `--model` takes. */
export type ModelName = ObjectName | TransactionModel | GuaranteeName | 'echo' | 'unique-ids' | 'kafka';

/** Which model the first operations of a history suggest. */
export interface InferredModel {
  /** The only model that fits. Undefined if none or several do. */
  readonly model?: ModelName;
  /** The initial value of its objects, if a read shows it. */
  readonly initial?: Value;
  /** Why this model fits, or why none does. */
  readonly because: string;
  /** Names of the operations in the history. */
  readonly functions: readonly string[];
}

/**
 * Some operations fit several consistency guarantees. For each such model, this lists the possible guarantees and picks
 * the one to assume. For example, Jepsen and Maelstrom test queues without an order, sets with stale reads, and
 * counters of which only the final reads must be right.
 */
export const POSSIBLE_GUARANTEES: Partial<Readonly<Record<ModelName, LikelyGuarantees<ModelName>>>> = {
  'fifo-queue': {
    guarantees: ['fifo-queue', 'unordered-queue', 'total-queue'],
    assumed: (functions) => (functions.has('drain') ? 'total-queue' : 'unordered-queue'),
  },
  set: {
    guarantees: ['set', 'set-full'],
    assumed: (functions) => (functions.has(FINAL_READ) || functions.has('broadcast') ? 'set-full' : 'set'),
  },
  counter: {
    guarantees: ['counter', 'bounded-counter', 'final-reads'],
    assumed: (functions) => (functions.has(FINAL_READ) ? 'final-reads' : 'counter'),
  },
};

interface Seen {
  readonly functions: ReadonlySet<string>;
  /** Values that reads and gets returned. */
  readonly reads: readonly Value[];
  /** Names of the operations inside transactions. */
  readonly steps: ReadonlySet<string>;
  /** Values that reads inside transactions returned. */
  readonly valuesRead: readonly Value[];
  /** Whether invocations have a `Type` field, which only etcd's robustness tests write. */
  readonly etcdRequests: boolean;
  /** Whether an acquire returned a fencing token. */
  readonly tokens: boolean;
  /** Whether the same number was added twice, which makes no sense for a set. */
  readonly repeatedSums: boolean;
}

/**
 * Infers the model of a history from the names of its operations and the types of their results. A history with nothing
 * but reads of single values counts as one of registers.
 */
export function inferModel(events: Iterable<RunEvent>): InferredModel {
  const seen = collect(events);
  return { ...decide(seen), functions: [...seen.functions].sort() };
}

function decide(seen: Seen): Omit<InferredModel, 'functions'> {
  const { functions, reads } = seen;
  const has = (...names: string[]) => names.some((name) => functions.has(name));
  const only = (...names: string[]) => [...functions].every((name) => names.includes(name));
  const lists = reads.some(Array.isArray);
  const numbers = reads.some((value) => typeof value === 'number');
  const maps = reads.some((value) => value !== null && balancesOf(value) !== undefined);
  if (functions.size === 0) return { because: 'there is no operation' };
  if (seen.etcdRequests) return { model: 'etcd', because: 'the operations are etcd requests' };
  if (only('echo')) return { model: 'echo', because: 'values are echoed' };
  if (only('generate')) return { model: 'unique-ids', because: 'ids are generated' };
  if ((has('send', 'poll', 'assign') || seen.steps.has(':send')) && only(...LOG_FUNCTIONS)) {
    return { model: 'kafka', because: 'messages are sent to logs and polled' };
  }
  if (only('txn')) return ofTransactions(seen);
  if (only('acquire', 'release', 'lock', 'unlock')) {
    if (seen.tokens) return { model: 'fenced-lock', because: 'acquires return numbers: fencing tokens' };
    return { model: 'mutex', because: 'locks without a fencing token' };
  }
  if (only('enqueue', 'dequeue', 'drain')) return { model: 'fifo-queue', because: 'enqueue and dequeue' };
  if (only('push', 'pop')) return { model: 'stack', because: 'push and pop' };
  if (maps && only('add', 'increment', 'inc', 'read') && !only('read')) {
    return { model: 'monotonic', because: 'numbers are incremented, and several are read at once' };
  }
  if (only('increment', 'inc', 'decrement', 'dec', 'read') && !only('read')) {
    return { model: 'counter', because: 'increments' };
  }
  if (only('add', 'broadcast', 'remove', 'contains', 'read') && !only('read')) {
    if (has('broadcast', 'remove', 'contains') || lists)
      return { model: 'set', because: 'values are added, and reads return all the values' };
    if (numbers) return { model: 'counter', because: 'numbers are added, and reads return a single number' };
    if (seen.repeatedSums) return { model: 'counter', because: 'the same number is added again and again' };
    return { because: 'values may be added to a set or to a counter, and no successful read shows which' };
  }
  if (has('append') && only('append', 'read', 'get', 'put', 'delete', 'cas', 'write')) {
    if (!has('get', 'put', 'delete', 'cas', 'write') && (lists || !reads.some((value) => typeof value === 'string'))) {
      return { model: 'append-list', because: 'values are appended, and lists are read' };
    }
    return { model: 'key-value', because: 'texts are appended', ...emptyText(reads) };
  }
  if (only('get', 'put', 'delete', 'cas') || (has('delete') && only('read', 'write', 'cas', 'delete'))) {
    return { model: 'key-value', because: 'get and put', ...emptyText(reads) };
  }
  if (has('open') && only('open', 'transfer', 'read')) {
    return { model: 'bank', because: 'ledgers are opened, and money is transferred' };
  }
  if (has('transfer') && only('transfer', 'read')) {
    return { model: 'bank-totals', because: 'money is transferred, and the initial balances are not known' };
  }
  if (maps && only('read')) return { model: 'bank-totals', because: 'balances are read' };
  if (only('read', 'write', 'cas')) {
    if (lists && !has('write', 'cas')) return { because: 'lists are read, but no operation changes them' };
    return { model: 'cas-register', because: 'read and write' };
  }
  return { because: 'no model has all these operations' };
}

function ofTransactions({ steps, valuesRead }: Seen): Omit<InferredModel, 'functions'> {
  if (steps.has('append') && steps.has('w')) return { because: 'transactions both append and write' };
  if (steps.has('append')) return { model: 'list-append', because: 'transactions append' };
  if (steps.has('w')) return { model: 'rw-register', because: 'transactions write' };
  if (valuesRead.some(Array.isArray)) return { model: 'list-append', because: 'transactions read lists' };
  return { because: 'transactions only read' };
}

/** Assumes the initial value '' if reads return it and never return null, as in Porcupine's histories. */
function emptyText(reads: readonly Value[]): { readonly initial?: Value } {
  return reads.includes('') && !reads.includes(null) ? { initial: '' } : {};
}

function collect(events: Iterable<RunEvent>): Seen {
  const functions = new Set<string>();
  const reads: Value[] = [];
  const steps = new Set<string>();
  const valuesRead: Value[] = [];
  let tokens = false;
  const added = new Set<Value | undefined>();
  let repeatedSums = false;
  let etcdRequests = false;
  for (const event of events) {
    if (event.kind !== 'invoke' && event.kind !== 'ok') continue;
    const f = isFinalRead(event.f) ? 'read' : event.f;
    functions.add(f);
    const { value } = event;
    if (event.f === 'txn' && Array.isArray(value)) {
      for (const step of value as readonly Value[]) {
        if (!Array.isArray(step)) continue;
        steps.add(String(step[0]));
        if (step[0] === 'r') valuesRead.push((step[2] ?? null) as Value);
      }
    }
    if (event.kind === 'invoke') {
      etcdRequests ||= fields(value).Type === event.f;
      if (event.f === 'add') {
        repeatedSums ||= typeof value === 'number' && added.has(value);
        added.add(value);
      }
      continue;
    }
    if (f === 'read' || f === 'get') reads.push(value ?? null);
    if (event.f === 'acquire' || event.f === 'lock') tokens ||= tokenOf(value) !== undefined;
  }
  return { functions, reads, steps, valuesRead, tokens, repeatedSums, etcdRequests };
}
