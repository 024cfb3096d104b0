import { type Anomaly, type Checker, type CheckResult, NOT_TESTED } from '../../../core/contracts/checker.js';
import { claim } from '../../../core/contracts/property.js';
import { OF_CLIENTS } from '../../../core/contracts/property-catalogue.js';
import type { CompletionEvent, InvokeEvent, ProcessId, RunEvent } from '../../../core/history/events.js';
import { count } from '../../../core/kernel/count.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { worthListing } from '../../common/listed-anomalies.js';
import { balancesOf, parseTransfer } from '../../models/bank-operations.js';
import { type AcknowledgedSums, BalanceBounds, type Transfer } from './balance-bounds.js';
import { findViolation, type ReturnedBalances } from './violations.js';

/**
 * Checks the balances of every ledger that `open` created. Each result must have the total that was paid in, no balance
 * below zero, and in each account an amount that is possible if every transfer happened exactly once.
 *
 * `linearizability({ model: 'bank' })` finds more violations. This checker explains them in terms of money: it names the
 * transfer that was lost or carried out twice. It reports only the first violation of each ledger.
 */
export function ledgers(): Checker {
  return new LedgersChecker();
}

const MAX_ANOMALIES = 3;

interface Running {
  readonly invoke: InvokeEvent;
  readonly certain: AcknowledgedSums;
  readonly transfer: Transfer | undefined;
}

class LedgersChecker implements Checker {
  readonly name = 'ledgers';
  readonly reads = 'history';
  readonly class = 'safety';
  private readonly ledgers = new Map<string, BalanceBounds>();
  private readonly running = new Map<ProcessId, Running>();
  private readonly wrong = new Map<string, Anomaly>();
  private readonly lastCorrect = new Map<string, ReturnedBalances>();
  private readonly counts = { reads: 0, transfers: 0, refused: 0, moved: 0 };
  private hasCompared = false;

  observe(event: RunEvent): void {
    if (event.kind === 'invoke') this.begin(event);
    else if (event.kind === 'ok' || event.kind === 'fail') this.end(event);
    else if (event.kind === 'info') this.running.delete(event.process);
  }

  conclude(): CheckResult {
    const anomalies = worthListing(this.wrong.values(), MAX_ANOMALIES);
    const { reads, transfers } = this.counts;
    const untested =
      transfers === 0 ? 'no transfer was acknowledged' : !this.hasCompared && 'the opening balances are unknown';
    const verdict = anomalies.length > 0 ? 'invalid' : reads === 0 ? 'unknown' : 'valid';
    return {
      checker: this.name,
      verdict,
      ...(verdict === 'unknown' && { reason: 'thin-evidence' }),
      summary: this.summary(anomalies),
      anomalies,
      facts: { ledgers: this.ledgers.size, ...this.counts, ...(untested && { [NOT_TESTED]: untested }) },
      properties: [claim(OF_CLIENTS.transfers, transfers + reads, 'operation')],
    };
  }

  private begin(invoke: InvokeEvent): void {
    const { key = '', f, process, timeUs } = invoke;
    if (f !== 'open' && f !== 'read' && f !== 'transfer') return;
    const bounds = this.boundsOf(key);
    if (f === 'open') {
      bounds.open(balancesOf(invoke.value) ?? {});
      return;
    }
    const transfer = f === 'transfer' ? { process, call: timeUs, ...parseTransfer(invoke) } : undefined;
    this.running.set(process, { invoke, transfer, certain: bounds.certain() });
    if (transfer) bounds.begin(transfer);
  }

  /**
   * The ledger's bounds, created on first use, because a client may invoke a transfer before `open` is acknowledged.
   */
  private boundsOf(key: string): BalanceBounds {
    return getOrAdd(this.ledgers, key, () => new BalanceBounds());
  }

  private end(completion: CompletionEvent): void {
    const { kind, process, key = '', value } = completion;
    const running = this.running.get(process);
    const bounds = this.ledgers.get(key);
    if (running === undefined || bounds === undefined) return;
    this.running.delete(process);
    const { invoke, transfer, certain } = running;
    if (kind === 'fail') {
      if (transfer) bounds.fail(transfer);
      if (transfer && completion.error === 'insufficient-funds') this.counts.refused++;
      return;
    }
    if (transfer) {
      this.counts.transfers++;
      this.counts.moved += transfer.amount;
      transfer.return = completion.timeUs;
      bounds.acknowledge(transfer);
    } else this.counts.reads++;
    const balances = balancesOf(value);
    if (balances === undefined || !bounds.isKnown || this.wrong.has(key)) return;
    this.hasCompared = true;
    const found = { process, key, balances, transfer, certain, call: invoke.timeUs, return: completion.timeUs };
    const anomaly = findViolation(bounds, found, this.lastCorrect.get(key));
    if (anomaly) this.wrong.set(key, anomaly);
    else if (!transfer) this.lastCorrect.set(key, found);
  }

  private summary(anomalies: readonly Anomaly[]): string {
    const { reads, transfers } = this.counts;
    const [worst] = anomalies;
    if (worst) {
      const others =
        this.wrong.size > 1 ? ` (in total, ${this.wrong.size} of ${this.ledgers.size} ledgers are wrong)` : '';
      return `Wrong balances: ${worst.title}${others}.`;
    }
    if (reads === 0) return 'No read of a ledger succeeded, so the balances are unknown.';
    if (transfers === 0)
      return `The balances in ${count(reads, 'read')} are consistent with the history. No transfer was acknowledged.`;
    return `${count(transfers, 'transfer')} over ${count(this.ledgers.size, 'ledger')} agree with all balances in ${count(reads, 'read')}.`;
  }
}
