import type { Value } from '../../../core/history/events.js';
import { type AnalysisOptions, analyse, deadlineOf, type TransactionsResult } from './analysis.js';
import { TransactionLog } from './log/transaction-log.js';
import type { Transaction, TransactionModel } from './transaction.js';

/** The time limit is checked after every 128 transactions. */
const CHECK_TIME = 0x7f;

export interface CheckTransactionsOptions extends AnalysisOptions {
  readonly model: TransactionModel;
  /**
   * The initial value of every key, or a map with the value of each key. For `list-append`, values other than lists are
   * ignored. Default: null.
   */
  readonly initial?: Value;
}

/**
 * Finds the isolation levels that the transactions violate, with the anomalies that prove it. The algorithm is Elle's
 * (Kingsbury & Alvaro, VLDB 2020), in time and memory linear in the history. Each value may be written to its key only
 * once.
 *
 * Elle's algorithm leaves the order of some writes unknown. An additional search looks for an order of these writes
 * that explains all reads. If the search completes, a level without an anomaly is proved to hold. With many thousands
 * of such writes the search is skipped, and `untried` names the levels that are not proved.
 *
 * @throws AssayError `bad-file` if the model has no such micro-operation
 *
 * @example
 * const writer = { process: 1, outcome: 'ok', operations: [['append', 'x', 1]], invokeUs: 0, completeUs: 10 } as const;
 * const reader = { process: 2, outcome: 'ok', operations: [['r', 'x', null]], invokeUs: 20, completeUs: 30 } as const;
 * checkTransactions([writer, reader], { model: 'list-append' }).excluded; // ['strict-serializable']
 */
export function checkTransactions(
  transactions: Iterable<Transaction>,
  options: CheckTransactionsOptions,
): TransactionsResult {
  const deadline = deadlineOf(options);
  const log = new TransactionLog(options.model, options.initial);
  let count = 0;
  for (const transaction of transactions) {
    // Stop reading if time is up. The analysis then reports only that time ran out and no anomalies, because the unread
    // transactions could explain any of them.
    if ((++count & CHECK_TIME) === 0 && deadline.passed()) break;
    log.add(transaction);
  }
  return analyse(log, options, deadline);
}
