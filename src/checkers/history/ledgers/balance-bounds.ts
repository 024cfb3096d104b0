import type { Micros } from '../../../core/kernel/units.js';
import type { Balances } from '../../linearizability-checker/index.js';

/** A transfer that did not fail. */
export interface Transfer {
  readonly process: number;
  readonly from: string;
  readonly to: string;
  readonly amount: number;
  readonly call: Micros;
  /** Absent while the transfer is in flight, and if its outcome is unknown. */
  return?: Micros;
}

/** Total amounts that transfers moved out of and into one account. */
export interface TransferTotals {
  readonly out: number;
  readonly in: number;
}

/** The smallest and the largest possible balance of an account, with the sums from which they follow. */
export interface Bounds {
  /** Balance when the ledger was opened. */
  readonly first: number;
  /** Transfers that had certainly happened. */
  readonly sure: TransferTotals;
  /** Transfers that may have happened, including the certain ones. */
  readonly possible: TransferTotals;
  readonly least: number;
  readonly most: number;
}

/** Sums of the transfers that had been acknowledged when an operation began: out and in, for each account. */
export type AcknowledgedSums = readonly number[];

/** Number of recent transfers that are kept for each ledger, to find the one that explains a wrong balance. */
const KEPT = 200;

/**
 * The possible balances of each account in one ledger. An acknowledged transfer certainly happened before every operation
 * that began later. A transfer that did not fail may have happened at any time after its invocation.
 */
export class BalanceBounds {
  /** The most recent transfers, in call order, without those that failed. */
  readonly transfers: Transfer[] = [];
  /** For each account, the index of its `out` sum. Its `in` sum follows. */
  private readonly indexes = new Map<string, number>();
  private readonly acknowledged: number[] = [];
  private readonly possible: number[] = [];
  /** Balances when the ledger was opened. Empty if unknown. */
  opening: Balances = {};
  private known: 'nothing' | 'opening' | 'dispute' = 'nothing';

  /** Whether the opening balances are known: there was an `open`, and all `open` operations had the same balances. */
  get isKnown(): boolean {
    return this.known === 'opening';
  }

  /** Records the invocation of an `open`. */
  open(balances: Balances): void {
    if (this.known === 'nothing') {
      this.opening = balances;
      this.known = 'opening';
    } else if (!isSame(this.opening, balances)) this.known = 'dispute';
  }

  /**
   * Takes a snapshot of the acknowledged sums. Call it when an operation begins, and pass the result to {@link bounds}
   * when the operation ends.
   */
  certain(): AcknowledgedSums {
    return this.acknowledged.slice();
  }

  begin(transfer: Transfer): void {
    this.transfers.push(transfer);
    if (this.transfers.length > KEPT) this.transfers.shift();
    this.add(this.possible, transfer, transfer.amount);
  }

  acknowledge(transfer: Transfer): void {
    this.add(this.acknowledged, transfer, transfer.amount);
  }

  fail(transfer: Transfer): void {
    this.add(this.possible, transfer, -transfer.amount);
    const index = this.transfers.indexOf(transfer);
    if (index >= 0) this.transfers.splice(index, 1);
  }

  /**
   * The possible balances of an account in the result of an operation that ends now.
   *
   * @param own the operation itself if it is a transfer, because its result already includes it
   */
  bounds(name: string, certain: AcknowledgedSums, own: Transfer | undefined): Bounds {
    const first = this.opening[name] ?? 0;
    const index = this.indexOf(name);
    const sure = {
      out: (certain[index] ?? 0) + (own?.from === name ? own.amount : 0),
      in: (certain[index + 1] ?? 0) + (own?.to === name ? own.amount : 0),
    };
    const possible = { out: this.possible[index] as number, in: this.possible[index + 1] as number };
    return { first, sure, possible, least: first + sure.in - possible.out, most: first + possible.in - sure.out };
  }

  private add(sums: number[], { from, to }: Transfer, amount: number): void {
    (sums[this.indexOf(from)] as number) += amount;
    (sums[this.indexOf(to) + 1] as number) += amount;
  }

  private indexOf(name: string): number {
    const known = this.indexes.get(name);
    if (known !== undefined) return known;
    this.indexes.set(name, this.possible.length);
    this.acknowledged.push(0, 0);
    this.possible.push(0, 0);
    return this.possible.length - 2;
  }
}

function isSame(left: Balances, right: Balances): boolean {
  const names = Object.keys(left);
  return names.length === Object.keys(right).length && names.every((name) => left[name] === right[name]);
}

export function totalOf(balances: Balances): number {
  return Object.values(balances).reduce((sum, balance) => sum + balance, 0);
}
