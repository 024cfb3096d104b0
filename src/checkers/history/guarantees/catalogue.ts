import type { Property } from '../../../core/contracts/property.js';
import { OF_CLIENTS } from '../../../core/contracts/property-catalogue.js';
import type { CheckGuarantee } from '../../models/operation.js';
import { checkBankTotals } from './bank-totals.js';
import { checkBoundedCounter } from './counters.js';
import { checkFinalReads } from './final-reads.js';
import { checkLongFork } from './long-fork.js';
import { checkMonotonic } from './monotonic.js';
import { checkSetFull } from './set-full.js';
import { checkTotalQueue } from './total-queue.js';

export interface GuaranteeKind {
  /** A short description for the documentation. */
  readonly what: string;
  /** Names of the same guarantee in other tools. */
  readonly aliases?: readonly string[];
  /** Names of the operations that such objects have. */
  readonly operations: readonly string[];
  /** Whether the object holds a sum, whose initial value need not be 0. */
  readonly sums?: boolean;
  /** For a collection, the name of the operation that adds an element. A collection can have initial elements. */
  readonly adds?: string;
  /** Whether the check needs the end of the history, because only the final reads show what was lost. */
  readonly needsEnd?: boolean;
  readonly property: Property;
  readonly check: CheckGuarantee;
}

const ADDITIONS = ['add', 'increment', 'inc', 'decrement', 'dec'];

/** Guarantees that are weaker than linearizability, by the names that `--model` takes. */
export const GUARANTEES = {
  'total-queue': {
    what: 'queues that lose nothing: by the time a queue is drained, each value has been dequeued at least once, in any order',
    operations: ['enqueue', 'dequeue', 'drain'],
    adds: 'enqueue',
    needsEnd: true,
    property: OF_CLIENTS.delivery,
    check: checkTotalQueue,
  },
  'set-full': {
    what: 'sets with add and read of the whole set, where reads may be stale but no element is lost',
    aliases: ['g-set', 'broadcast'],
    operations: ['add', 'append', 'broadcast', 'read'],
    adds: 'add',
    needsEnd: true,
    property: OF_CLIENTS.elements,
    check: checkSetFull,
  },
  'bounded-counter': {
    what: 'counters where each read includes all acknowledged additions, and may include additions with an unknown outcome',
    operations: [...ADDITIONS, 'read'],
    sums: true,
    property: OF_CLIENTS.counters,
    check: checkBoundedCounter,
  },
  'final-reads': {
    what: 'counters and sets that are eventually consistent: the last reads return everything',
    aliases: ['g-counter', 'pn-counter'],
    operations: [...ADDITIONS, 'broadcast', 'read'],
    sums: true,
    adds: 'add',
    needsEnd: true,
    property: OF_CLIENTS.convergence,
    check: checkFinalReads,
  },
  'bank-totals': {
    what: 'banks where each read, however stale, returns the same total and no balance below zero',
    operations: ['open', 'transfer', 'read'],
    property: OF_CLIENTS.totals,
    check: checkBankTotals,
  },
  'long-fork': {
    what: 'transactions that write each key only once; all reads must agree on which of two writes came first',
    operations: ['txn'],
    property: OF_CLIENTS.noFork,
    check: checkLongFork,
  },
  monotonic: {
    what: 'numbers that only grow, in the same order for all clients',
    operations: ['add', 'inc', 'increment', 'write', 'read'],
    property: OF_CLIENTS.monotonic,
    check: checkMonotonic,
  },
} as const satisfies Readonly<Record<string, GuaranteeKind>>;

export type GuaranteeName = keyof typeof GUARANTEES;

export const GUARANTEE_NAMES = Object.keys(GUARANTEES) as GuaranteeName[];

export function describeGuarantee(name: GuaranteeName): string {
  return GUARANTEES[name].what;
}

/** The guarantee with this name or alias. */
export function guaranteeNamed(name: string): GuaranteeName | undefined {
  return GUARANTEE_NAMES.find((each) => {
    const { aliases = [] }: GuaranteeKind = GUARANTEES[each];
    return each === name || aliases.includes(name);
  });
}
