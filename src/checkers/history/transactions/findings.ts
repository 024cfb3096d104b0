import type { IsolationLevel } from '../../../core/contracts/isolation.js';
import { type AnomalyKind, levelsExcludedBy, severity } from './isolation-levels.js';
import type { TransactionLog } from './log/transaction-log.js';
import { TransactionNames } from './stories/transaction-names.js';

/** A behaviour that at least one isolation level forbids, with the transactions that prove it. */
export interface TransactionAnomaly {
  readonly kind: AnomalyKind;
  readonly title: string;
  /** The proof, as a list of sentences. */
  readonly story: readonly string[];
  /** Indices of the transactions in the history. For a cycle, they are in the order of the cycle. */
  readonly transactions: readonly number[];
  /** Isolation levels that forbid this anomaly, weakest first. */
  readonly excludes: readonly IsolationLevel[];
}

type Description = Omit<TransactionAnomaly, 'kind' | 'excludes'> & { readonly excludes?: readonly IsolationLevel[] };

/** Maximum number of anomalies of each kind that are described. The others are only counted. */
export const MAX_DESCRIBED = 8;

/** Collects the anomalies of one history. */
export class AnomalyCollector {
  private readonly described: TransactionAnomaly[] = [];
  private readonly counts = new Map<AnomalyKind, number>();

  constructor(private readonly log: TransactionLog) {}

  /** @param describe called only for the first few anomalies of each kind */
  add(kind: AnomalyKind, describe: () => Description): void {
    const count = (this.counts.get(kind) ?? 0) + 1;
    this.counts.set(kind, count);
    if (count <= MAX_DESCRIBED) this.described.push({ kind, excludes: levelsExcludedBy(kind), ...describe() });
  }

  /** Adds an anomaly whose story is the operations of the transactions that its title names. */
  tell(kind: AnomalyKind, titleOf: (names: TransactionNames) => string): void {
    this.add(kind, () => {
      const names = new TransactionNames(this.log);
      return { title: titleOf(names), story: names.operations(), transactions: names.transactions };
    });
  }

  get isEmpty(): boolean {
    return this.described.length === 0;
  }

  count(kind: AnomalyKind): number {
    return this.counts.get(kind) ?? 0;
  }

  /** Number of anomalies of each kind. */
  get found(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.counts);
  }

  /** Isolation levels that the anomalies violate. */
  get excluded(): ReadonlySet<IsolationLevel> {
    return new Set(this.described.flatMap(({ excludes }) => excludes));
  }

  /** Worst first. */
  get anomalies(): readonly TransactionAnomaly[] {
    return this.described.sort((left, right) => severity(left.kind) - severity(right.kind));
  }
}
