import type { OperationEvent } from '../../../../core/history/events.js';
import { OperationPairer, type PairedOperation } from '../../../../core/history/pairing.js';
import { revisionErrorIn } from '../../../importers/etcd-operations.js';
import { type EtcdRequest, readRequest, readResponse } from '../../../models/etcd-requests.js';
import { unreadableError } from '../../../models/event-pairs.js';
import type { RevisionRefusal } from './compactions.js';
import type { EtcdOperation } from './contradiction.js';
import { readWatch, type Watch } from './watch-records.js';

/** Collects the requests and watches of a report from its events. */
export class ReportReader {
  readonly operations: EtcdOperation[] = [];
  readonly refusals: RevisionRefusal[] = [];
  readonly watches: Watch[] = [];
  /** Unsupported fields of range requests. The results of such ranges cannot be checked. */
  readonly unsupported = new Set<string>();
  /** Fields of answers, and of watches, that no rule looks at. */
  readonly unused = new Set<string>();
  readonly unusedOfWatches = new Set<string>();
  private readonly pairing = new OperationPairer();

  observe(event: OperationEvent): void {
    const pair = this.pairing.observe(event);
    if (pair) this.add(pair);
  }

  /** Called once, after the last event. Sorts the operations by their calls. */
  finish(): void {
    for (const pair of this.pairing.pending()) this.add(pair);
    this.operations.sort((left, right) => left.call - right.call);
  }

  private add(pair: PairedOperation): void {
    const { invoke, completion } = pair;
    const { process, timeUs: call } = invoke;
    if (invoke.f === 'watch') {
      this.watches.push(readWatch(pair, (field) => this.unusedOfWatches.add(field)));
      return;
    }
    const input = readRequest(invoke.value, (field) => this.unsupported.add(field));
    if (typeof input === 'string') throw unreadableError(call, input);
    if (completion === undefined || completion.kind === 'info') {
      this.operations.push({ input, call, process, end: completion?.kind ?? 'pending' });
    } else if (completion.kind === 'ok') {
      const output = readResponse(completion.value, input, (field) => this.unused.add(field));
      this.operations.push({ input, output, call, return: completion.timeUs, process, end: 'ok' });
    } else {
      const operation: EtcdOperation = { input, call, return: completion.timeUs, process, end: 'fail' };
      this.operations.push(operation);
      const refusal = revisionErrorIn(completion.value);
      if (refusal) this.refusals.push({ operation, ...refusal });
    }
  }
}

/** Whether a request is a range whose result is not checked. */
export function isUnclear(request: EtcdRequest): boolean {
  return (
    request.f === 'txn' &&
    request.then.length === 1 &&
    request.then.every((step) => step.kind === 'range' && step.wants === 'unclear')
  );
}
