import { type Anomaly, type Checker, type CheckResult, notChecked } from '../../../core/contracts/checker.js';
import { claim } from '../../../core/contracts/property.js';
import { OF_CLIENTS } from '../../../core/contracts/property-catalogue.js';
import type { InvokeEvent, ProcessId, RunEvent, Value } from '../../../core/history/events.js';
import { canonicalJson } from '../../../core/kernel/canonical-json.js';
import { count } from '../../../core/kernel/count.js';
import { anomaly, type Operation, operationOf, showShort } from '../../models/operation.js';

/** Checks that no two `generate` operations returned the same value. */
export function uniqueIds(): Checker {
  return new UniqueIds();
}

const MAX_ANOMALIES = 3;

class UniqueIds implements Checker {
  readonly name = 'unique-ids';
  readonly reads = 'history';
  readonly class = 'safety';
  private readonly running = new Map<ProcessId, InvokeEvent>();
  private readonly first = new Map<string, Operation>();
  private readonly anomalies: Anomaly[] = [];
  private generated = 0;
  private repeated = 0;

  observe(event: RunEvent): void {
    if (event.kind === 'invoke' && event.f === 'generate') this.running.set(event.process, event);
    if (event.kind !== 'ok' && event.kind !== 'fail' && event.kind !== 'info') return;
    const invoke = this.running.get(event.process);
    this.running.delete(event.process);
    if (event.kind === 'ok' && invoke) this.add(operationOf({ invoke, completion: event }), event.value ?? null);
  }

  conclude(): CheckResult {
    const { generated, repeated, anomalies } = this;
    const distinct = count(generated, 'id');
    return {
      checker: this.name,
      verdict: repeated > 0 ? 'invalid' : generated === 0 ? 'unknown' : 'valid',
      ...(generated === 0 && { reason: 'thin-evidence' }),
      summary:
        repeated > 0
          ? `Of ${distinct}, ${repeated} had been returned before: ${anomalies[0]?.title}.`
          : generated === 0
            ? 'No id was generated, so there is nothing to check.'
            : `${distinct}, and no two are equal.`,
      ...(generated === 1 && notChecked('only one id was generated')),
      anomalies,
      facts: { generated, repeated },
      properties: [claim(OF_CLIENTS.ids, generated, 'id')],
    };
  }

  private add(operation: Operation, id: Value): void {
    this.generated++;
    const text = canonicalJson(id);
    const earlier = this.first.get(text);
    if (earlier === undefined) {
      this.first.set(text, operation);
      return;
    }
    this.repeated++;
    if (this.anomalies.length === MAX_ANOMALIES) return;
    const title = `process ${operation.process} got the id ${showShort(id)}, which process ${earlier.process} had already received`;
    this.anomalies.push(anomaly('repeated-id', title, [earlier, operation]));
  }
}
