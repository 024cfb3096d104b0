import { showList, showValue } from '../../../models/formatting.js';
import { INITIAL_READ, type TransactionLog, UNKNOWN_READ } from '../log/transaction-log.js';

/** Names the transactions of a story. T7 is the seventh transaction of the log, so it has that name in every story. */
export class TransactionNames {
  private readonly mentioned: number[] = [];

  constructor(private readonly log: TransactionLog) {}

  /** "T1 (p3, 1.200–1.310 s)" at the first mention, then "T1". */
  of(transaction: number): string {
    return this.mentioned.includes(transaction) ? this.short(transaction) : this.full(transaction);
  }

  /** The short name, such as "T1". */
  short(transaction: number): string {
    if (!this.mentioned.includes(transaction)) this.mentioned.push(transaction);
    return `T${transaction + 1}`;
  }

  /** The transactions mentioned so far. */
  get transactions(): readonly number[] {
    return this.mentioned;
  }

  /** One line for each transaction mentioned: "T1 (p3, 1.200–1.310 s): append 4 to x; read y = [1, 2]." */
  operations(): string[] {
    return this.mentioned.map((transaction) => {
      const steps: string[] = [];
      for (let operation = this.log.start(transaction); operation < this.log.start(transaction + 1); operation++) {
        steps.push(this.step(operation));
      }
      return `${this.full(transaction)}: ${steps.join('; ')}${ENDINGS[this.log.outcome(transaction)]}.`;
    });
  }

  private full(transaction: number): string {
    const { log } = this;
    if (log.isUnordered) return this.short(transaction);
    const from = seconds(log.invokeUs(transaction));
    const until = log.completeUs(transaction);
    const when = until === Number.POSITIVE_INFINITY ? `from ${from} s` : `${from}–${seconds(until)} s`;
    return `${this.short(transaction)} (p${log.process(transaction)}, ${when})`;
  }

  private step(operation: number): string {
    const { log } = this;
    const { name } = log.key(log.keyAt(operation));
    const value = log.valueAt(operation);
    if (log.writesAt(operation)) {
      const written = showValue(log.versionValues[value]);
      return log.model === 'list-append' ? `append ${written} to ${name}` : `write ${written} to ${name}`;
    }
    return value === UNKNOWN_READ ? `read ${name}` : `read ${name} = ${describeReadValue(log, operation)}`;
  }
}

const ENDINGS = { ok: '', fail: '; aborted', info: '; outcome unknown' } as const satisfies Readonly<
  Record<ReturnType<TransactionLog['outcome']>, string>
>;

/** The value that a read returned, for a sentence. */
export function describeReadValue(log: TransactionLog, operation: number): string {
  const { initial, initialList } = log.key(log.keyAt(operation));
  if (log.model === 'list-append') {
    const { list, length } = log.listAt(operation);
    return initialList.length + length === 0 ? 'nothing' : showList([...initialList, ...list.slice(0, length)]);
  }
  const version = log.valueAt(operation);
  return showValue(version === INITIAL_READ ? initial : log.versionValues[version]);
}

function seconds(timeUs: number): string {
  return (timeUs / 1_000_000).toFixed(3);
}
