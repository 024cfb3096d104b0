import type { z } from 'zod';
import type { Operation, Outcome } from '../history/events.js';
import type { NodeId } from '../kernel/ids.js';
import type { Random } from '../kernel/random.js';
import type { Checker } from './checker.js';
import type { Client } from './client.js';
import type { Consistency } from './consistency.js';
import type { IsolationLevel } from './isolation.js';
import type { Ignores, OptionsSchema } from './options.js';

/** What `create` of a workload receives. */
export interface WorkloadContext<Options> {
  readonly options: Options;
  /** The only source of randomness that a workload may use. It follows from the run's seed, so runs can be replayed. */
  readonly random: Random;
  /** Number of client processes. Each has at most one operation in flight. */
  readonly concurrency: number;
  /** All nodes of the cluster, for operations that name their {@link Operation.node}. */
  readonly nodes?: readonly NodeId[];
  /** Every `f` that the system's client supports. Default: everything in {@link Workload.needs} and `uses`. */
  readonly offers?: readonly string[];
  /** The size of the largest value that the system should get, if its adapter names one. */
  readonly mostValueBytes?: number | undefined;
  /** What the system promises, for the checkers. Default: `linearizable`. */
  readonly promise?: Consistency;
  /** What the system promises for transactions. Default: `strict-serializable`. */
  readonly isolation?: IsolationLevel;
}

/** How many operations on one key may have an unknown outcome. An operation that is in flight has one too. */
export interface UnknownLimit {
  readonly perKey: number;
  /** The values of `f` that count: those of the updates whose order the checker must search for. */
  readonly of: readonly string[];
}

/** A workload during one run. */
export interface WorkloadRun {
  /** The next operation. Called whenever a client process is free, until the load ends. */
  next(): Operation;
  /**
   * Called with the outcome of each operation. Use it to choose later operations: a compare-and-set succeeds more often
   * if it expects the value that a read just returned.
   */
  learn?(operation: Operation, outcome: Outcome): void;
  /**
   * Simpler operations that could stand in place of one that `next` or this function returned, the simplest first, and
   * always in the same order. Shrinking in the simulator tries them. `arbitraryOperations` gives this function.
   * Default: none, so shrinking only removes operations.
   */
  simplerThan?(operation: Operation): Iterable<Operation>;
  /**
   * Called between two scripted scenarios, and before an audit. Later operations should use fresh keys, so that they
   * do not overwrite damage from the earlier faults before a read sees it. Default: the keys stay the same.
   */
  renewKeys?(): void;
  /**
   * Once a key reaches this limit, the run calls {@link renewKeys}. Set it if the checker searches for an order, because
   * each unknown outcome doubles that search. Default: no limit.
   */
  readonly mostUnknown?: UnknownLimit | undefined;
  /**
   * The reads that show the effect of this update. An audit sends them to each node, also while the load goes on.
   * With it, a run may also skip operations of `next` to find a rival for a held thread, and tells `learn` that they failed.
   * Default: none, so only the workload's own reads can show a loss.
   */
  readsOf?(update: Operation): Operation[];
  /**
   * How long to wait before the final reads, in milliseconds, for example until all leases have expired. Called once
   * the last operation before the wait has ended. Default: no wait.
   */
  quietMs?(): number;
  /**
   * Translates between the operations in the history and those that a client performs, for example to keep large values
   * out of the history. Called for each client. Default: they are the same.
   */
  wrapClient?(client: Client): Client;
  /** Reads of all keys. They run after all faults are healed, and show whether acknowledged writes survived. */
  finalReads(): Operation[];
  /** New checkers for this run's history, such as `linearizability({ model: 'cas-register' })`. At least one. */
  checkers(): Checker[];
}

/** An optional part of a workload. It is off by default, and campaigns turn it on if the system offers it. */
export interface WorkloadPart {
  /** The word in the system's `offers`. */
  readonly offer: string;
  /** The options that turn it on, as a user would type them. */
  readonly options: Readonly<Record<string, string>>;
  /** The share of the randomized runs that get it. Default: 1. */
  readonly share?: number;
  /** What stays untested without it: "whether deleted keys return". */
  readonly tests: string;
  /** Whether this completed operation used the offer, for `assay doctor`. Default: its `f` is the offer. */
  readonly isUsedBy?: (completed: Operation) => boolean;
}

/** A workload: the operations that clients perform, and the checkers for their results. */
export interface Workload<Schema extends OptionsSchema = OptionsSchema> extends Ignores<z.output<Schema>> {
  /** The name for `--workload`. */
  readonly name: string;
  /** One sentence for `assay list`. */
  readonly description: string;
  readonly options: Schema;
  /** Every `f` that the workload's operations may have. A system whose client does not offer all of them is refused. */
  readonly needs: readonly string[];
  /**
   * Whether a certification runs this workload only under all nemeses combined, not under each single one. Set it if
   * other workloads already test the same kind of operation under each nemesis. Default: false.
   */
  readonly onlyTogether?: boolean;
  /**
   * Options of this workload, as a user would type them, for the runs in which a campaign drives real servers at its
   * highest rate. Default: none.
   */
  readonly atHighestRate?: Readonly<Record<string, string>>;
  /**
   * Whether nodes serve these operations without a leader, so that no fault targets one. Default: the system's
   * `leaderless`.
   */
  readonly leaderless?: boolean;
  /**
   * Further values of `f` that the workload uses if the system offers them, and otherwise leaves out. Default: none.
   */
  readonly uses?: readonly string[];
  /** The parts that campaigns turn on for a system that offers them. Default: none. */
  readonly ifOffered?: readonly WorkloadPart[];
  /**
   * Whether the workload needs a cluster to itself. Set it if an operation sees more than its own key, as a scan does, or
   * if the adapter knows only certain keys. Default: it may share a run with others, which puts a prefix before its keys.
   */
  readonly runsAlone?: boolean;
  /** Called once for each run. */
  create(context: WorkloadContext<z.output<Schema>>): WorkloadRun;
}

/**
 * Defines a workload. A file in `workloads/` exports it as its default.
 *
 * @example
 * export default defineWorkload({
 *   name: 'one-register',
 *   description: 'Reads and writes of one register.',
 *   options: z.object({}),
 *   needs: ['read', 'write'],
 *   create({ random }) {
 *     let written = 0;
 *     return {
 *       next: () => (random.chance(0.5) ? { f: 'read', key: 'x' } : { f: 'write', key: 'x', value: ++written }),
 *       finalReads: () => [{ f: 'read', key: 'x' }],
 *       checkers: () => [linearizability({ model: 'cas-register' })],
 *     };
 *   },
 * });
 */
export function defineWorkload<Schema extends OptionsSchema>(workload: Workload<Schema>): Workload<Schema> {
  return workload;
}

/** Whether all operations are transactions. Their anomalies need nearly simultaneous commits, and so a high rate. */
export function hasOnlyTransactions({ needs }: Workload): boolean {
  return needs.every((f) => f === 'txn');
}
