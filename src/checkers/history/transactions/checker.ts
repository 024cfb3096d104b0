import { type Anomaly, type Checker, type CheckResult, NOT_TESTED } from '../../../core/contracts/checker.js';
import { isolationAt } from '../../../core/contracts/judged-properties.js';
import { claim } from '../../../core/contracts/property.js';
import { isOperation, type RunEvent } from '../../../core/history/events.js';
import { OperationPairer, type PairedOperation } from '../../../core/history/pairing.js';
import { count } from '../../../core/kernel/count.js';
import { adviceOnMemory } from '../linearizability/limits.js';
import { analyse, type TransactionsResult } from './analysis.js';
import type { CheckTransactionsOptions } from './check.js';
import type { TransactionAnomaly } from './findings.js';
import { levelName } from './isolation-levels.js';
import { TransactionLog } from './log/transaction-log.js';
import { TxnAnswerCheck } from './txn-answer-check.js';

interface TransactionsOptions extends Omit<CheckTransactionsOptions, 'timeoutMs'> {
  /** Whether an answer must also repeat the written values and the order of the reads. Default: false. */
  readonly exactAnswers?: boolean;
  /** Whether the history has no order in time. Stories then omit times and processes. Default: false. */
  readonly unordered?: boolean;
}

/**
 * Checks that the transactions of a run keep an isolation level. A transaction is an operation with `f: 'txn'` and the
 * value `[[f, key, value], …]`: null for each read in the invocation, and the returned values in an `ok` completion.
 * An answer with other steps than its request is a violation. Other operations are ignored.
 *
 * @example checkers: () => [transactions({ model: 'list-append', isolation: 'snapshot-isolation' })]
 */
export function transactions(options: TransactionsOptions): Checker {
  return new TransactionsChecker(options);
}

class TransactionsChecker implements Checker {
  readonly name = 'transactions';
  readonly reads = 'history';
  readonly class = 'safety';
  private readonly pairing = new OperationPairer();
  private readonly answers: TxnAnswerCheck;
  private readonly log: TransactionLog;

  constructor(private readonly options: TransactionsOptions) {
    this.answers = new TxnAnswerCheck(options.exactAnswers);
    this.log = new TransactionLog(options.model, options.initial, options.unordered);
  }

  observe(event: RunEvent): void {
    if (!isOperation(event)) return;
    const pair = this.pairing.observe(event);
    if (pair) this.add(pair);
  }

  conclude(budgetMs: number): CheckResult {
    for (const pair of this.pairing.pending()) this.add(pair);
    const result = analyse(this.log, { ...this.options, timeoutMs: budgetMs });
    const violations = result.anomalies.filter(({ excludes }) => excludes.includes(result.isolation));
    const isThin = result.verdict === 'unknown' && (this.log.committed === 0 || this.log.reads === 0);
    return this.answers.addedTo({
      checker: this.name,
      verdict: result.verdict,
      ...(isThin && { reason: 'thin-evidence' }),
      summary: summary(result),
      anomalies: violations.map((anomaly) => this.anomaly(anomaly)),
      facts: {
        model: this.log.model,
        isolation: levelName(result.isolation),
        transactions: result.effort.transactions,
        microOperations: result.effort.microOperations,
        reads: result.effort.reads,
        keys: result.effort.keys,
        unknownOutcomes: this.log.unknownOutcomes,
        edges: result.effort.edges,
        ...(result.effort.transactions === 1 && { [NOT_TESTED]: 'there was only one transaction' }),
        ...(result.excluded.length > 0 && {
          excluded: result.excluded.map(levelName).join(', '),
          'not excluded': result.notExcluded.map(levelName).join(', ') || 'none',
        }),
        ...result.found,
      },
      properties: [claim(isolationAt(levelName(result.isolation)), result.effort.transactions, 'transaction')],
    });
  }

  /** @throws AssayError `bad-file` if the value is not a list of micro-operations */
  private add(pair: PairedOperation): void {
    const { invoke, completion } = pair;
    if (invoke.f !== 'txn') return;
    this.log.add({
      process: invoke.process,
      operations: this.answers.stepsOf(pair),
      outcome: completion?.kind ?? 'info',
      invokeUs: invoke.timeUs,
      ...(completion && { completeUs: completion.timeUs }),
    });
  }

  private anomaly({ kind, title, story, transactions, excludes }: TransactionAnomaly): Anomaly {
    // If one transaction is wrong, the title says what it read or wrote. It may lie outside the cycle that it causes.
    const wrong = Number(WRONG_TRANSACTION.exec(title)?.[1] ?? 0) - 1;
    const members = wrong < 0 ? transactions : [...new Set([...transactions, wrong])];
    const times = members.flatMap((member) => {
      const end = this.log.completeUs(member);
      return [this.log.invokeUs(member), ...(Number.isFinite(end) ? [end] : [])];
    });
    return {
      kind,
      title,
      ...(wrong >= 0 && { violating: members.indexOf(wrong) }),
      story: [...story, `This violates ${excludes.map(levelName).join(', ')}.`],
      operations: members.map((member) => ({
        process: this.log.process(member),
        invokeUs: this.log.invokeUs(member),
      })),
      fromUs: Math.min(...times),
      toUs: Math.max(...times),
    };
  }
}

/** "T3 (p1, 1.200–1.310 s) read …", but not "T2 and T3 read …". */
const WRONG_TRANSACTION = /(?:^|, but )T(\d+)(?: \([^)]*\))? (?:read|wrote) /;

function summary(result: TransactionsResult): string {
  const { effort, anomalies, isolation, verdict, excluded, notExcluded, found } = result;
  const scope = `${count(effort.transactions, 'transaction')} over ${count(effort.keys, 'key')}`;
  const wayOut = result.because?.startsWith('memory') ? adviceOnMemory() : '';
  if (verdict === 'unknown') return `Undecided: ${result.because} (${scope}).${wayOut}`;
  if (verdict === 'valid') {
    const allowed = Object.entries(found).map(([kind, times]) => `${times} ${kind}`);
    const also = allowed.length > 0 ? ` Anomalies that this level allows: ${allowed.join(', ')}.` : '';
    const open = result.untried.includes(isolation) ? ', although not every order of the writes was tried' : '';
    return `Nothing in ${scope} contradicts ${levelName(isolation)}${open}.${also}`;
  }
  const worst = anomalies.find(({ excludes }) => excludes.includes(isolation));
  const kept = notExcluded.length > 0 ? `; no violation of ${notExcluded.map(levelName).join(', ')}` : '';
  return `Not ${levelName(isolation)} (${worst?.kind}): ${worst?.title}. The history violates ${excluded.map(levelName).join(', ')}${kept}.`;
}
