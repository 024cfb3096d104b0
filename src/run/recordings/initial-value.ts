import { COMMON_INITIAL_VALUES } from '../../checkers/history/linearizability/initial-value.js';
import type { OpenConvention } from '../../checkers/importers/conventions.js';
import { isRead } from '../../checkers/importers/dialects.js';
import { isTransaction } from '../../checkers/importers/micro-operations.js';
import type { RunEvent, Value } from '../../core/history/events.js';

/**
 * Finds a zero that the objects may have held from the start, because no update has been acknowledged to write it. Any other
 * value that nobody wrote is a violation.
 */
export class PossibleInitialValue {
  value: Value | undefined;
  private readonly zeroed = new Set<Value | undefined>();
  /** By process: the value that its latest compare-and-set expects. */
  private readonly expected = new Map<number, Value | undefined>();

  observe(event: RunEvent): void {
    if (this.value !== undefined || (event.kind !== 'invoke' && event.kind !== 'ok')) return;
    const { kind, process, f, key, value = null } = event;
    if (isTransaction(value)) for (const [step, own, held] of value) this.access(kind, step === 'r', own, held);
    else if (f !== 'cas') this.access(kind, isRead(f), key, value);
    else if (kind === 'ok') this.access(kind, true, key, this.expected.get(process));
    else this.expected.set(process, Array.isArray(value) ? value[0] : undefined);
  }

  /** Undefined if no such value was seen. */
  convention(): OpenConvention | undefined {
    if (this.value === undefined) return undefined;
    const text = JSON.stringify(this.value);
    return {
      name: 'initial',
      question: 'what the objects hold at the start',
      effect: 'excuses',
      usual: { means: 'they start empty', flag: '--initial null' },
      other: { means: `they hold ${text}`, flag: `--initial ${text}` },
    };
  }

  private access(kind: 'invoke' | 'ok', reads: boolean, key: Value | undefined, value: Value = null): void {
    if (kind !== 'ok' || !COMMON_INITIAL_VALUES.includes(value)) return;
    if (!reads) this.zeroed.add(key);
    else if (!this.zeroed.has(key)) this.value ??= value;
  }
}
