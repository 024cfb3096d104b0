import type { Anomaly, Checker } from '../../../core/contracts/checker.js';
import { claim } from '../../../core/contracts/property.js';
import { OF_CLIENTS } from '../../../core/contracts/property-catalogue.js';
import type { CompletionEvent, InvokeEvent, ProcessId } from '../../../core/history/events.js';
import { count } from '../../../core/kernel/count.js';
import { anomaly, operationOf } from '../../models/operation.js';
import { keyAccessesOf } from './steps.js';

const MAX_ANOMALIES = 3;

/**
 * Checks that the final read of a register finds a value if a write was acknowledged. Which value survives is left to the
 * system: replicas that accept writes independently may keep any of them. For workloads that never write null.
 * A register that a client has tried to delete may be empty.
 */
export function survivingWrites(): Checker {
  const running = new Map<ProcessId, InvokeEvent>();
  const written = new Map<string, { invoke: InvokeEvent; completion: CompletionEvent }>();
  const deleted = new Set<string | undefined>();
  const lost: Anomaly[] = [];
  let reads = 0;
  let isFinal = false;
  return {
    name: 'surviving-writes',
    reads: 'history',
    class: 'needs-end',
    observe(event) {
      if (event.kind === 'phase') isFinal ||= event.phase === 'final';
      if (event.kind === 'invoke') running.set(event.process, event);
      if (event.kind === 'invoke' && event.f === 'delete') deleted.add(event.key);
      if (event.kind !== 'ok') return;
      const invoke = running.get(event.process);
      if (invoke === undefined) return;
      for (const { f, key, value } of keyAccessesOf(event)) {
        if (f !== 'read') written.set(key, { invoke, completion: event });
        const write = written.get(key);
        if (f !== 'read' || !isFinal || write === undefined || deleted.has(key)) continue;
        reads++;
        if (value !== null) continue;
        const title = `the final read of ${key || 'the register'} found nothing, but writes had been acknowledged`;
        const operations = [operationOf(write), operationOf({ invoke, completion: event })];
        lost.push({ ...anomaly('lost-value', title, operations), isSafety: true });
      }
    },
    conclude: () => ({
      checker: 'surviving-writes',
      verdict: lost.length > 0 ? 'invalid' : reads === 0 ? 'unknown' : 'valid',
      ...(written.size === 0 && { reason: 'thin-evidence' }),
      summary:
        lost.length > 0
          ? `${count(lost.length, 'register')} lost every write: ${lost[0]?.title}.`
          : reads === 0
            ? 'No final read succeeded on any register that had been written.'
            : `${count(reads, 'final read')} found a value in every written register.`,
      anomalies: lost.slice(0, MAX_ANOMALIES),
      facts: { reads, lost: lost.length },
      properties: [claim(OF_CLIENTS.writes, reads, 'final read')],
    }),
  };
}
