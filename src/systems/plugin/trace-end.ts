import type { RunEvent } from '../../core/history/events.js';
import type { TraceEvent } from '../../core/history/trace.js';
import { canonicalJson } from '../../core/kernel/canonical-json.js';
import { count } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, showTime } from '../../core/kernel/units.js';

/** Operations that change the store if they succeed. */
const WRITES: readonly string[] = ['write', 'cas', 'append', 'add'];

/** Steps of the built-in protocols that some node takes for each write. */
const OF_EACH_WRITE: readonly string[] = ['Append', 'AdvanceCommit', 'Apply', 'Execute', 'ExecuteEntries'];

/** Fewer writes or messages than this prove nothing: a node may have been killed just before it recorded them. */
const LEAST_SIGNS = 5;

interface Writer {
  lastUs: Micros;
  readonly sent: Set<string>;
  /** Messages that others received from it since its last step, and that it never recorded as sent. */
  unsent: number;
  /** Whether its records of a message equal those of the receiver. Undefined until one was compared. */
  isComparable?: boolean;
}

/** Notices that nodes have stopped recording their steps, although the run shows that they took more. */
export class TraceEnd {
  private readonly writers = new Map<NodeId, Writer>();
  private readonly invokedUs = new Map<unknown, Micros>();
  /** When each acknowledged write began. */
  private readonly writesUs: Micros[] = [];
  private recordsWrites = false;

  /** Takes the events of both the history and the trace. */
  observe(event: RunEvent): void {
    if (event.kind === 'trace') this.observeStep(event);
    if (event.kind === 'invoke') this.invokedUs.set(event.process, event.timeUs);
    if (event.kind === 'ok' && WRITES.includes(event.f)) this.writesUs.push(this.invokedUs.get(event.process) ?? 0);
  }

  /** Says what shows that steps are missing at the end. Undefined if nothing does. */
  missing(): string | undefined {
    const endUs = Math.max(...[...this.writers.values()].map(({ lastUs }) => lastUs));
    const writes = this.writesUs.filter((timeUs) => timeUs > endUs).length;
    if (this.recordsWrites && writes >= LEAST_SIGNS)
      return `its last step is at ${showTime(endUs)}, but ${count(writes, 'later write')} succeeded`;
    for (const [node, { lastUs, unsent, isComparable }] of this.writers) {
      if (isComparable && unsent >= LEAST_SIGNS)
        return `the last step of ${node} is at ${showTime(lastUs)}, but it sent ${count(unsent, 'more message')}`;
    }
    return undefined;
  }

  private observeStep(event: TraceEvent): void {
    const own = this.writers.get(event.node) ?? { lastUs: 0, sent: new Set<string>(), unsent: 0 };
    this.writers.set(event.node, own);
    this.recordsWrites ||= OF_EACH_WRITE.includes(event.name);
    own.lastUs = event.timeUs;
    // The node still records, so a message without its Send is one that the two nodes record differently.
    if (own.unsent > 0) own.isComparable = false;
    if (event.name === 'Send') own.sent.add(canonicalJson([event.to, event.message] as never));
    if (event.name !== 'Receive') return;
    const sender = this.writers.get(event.from);
    if (sender === undefined || sender.isComparable === false) return;
    if (sender.sent.has(canonicalJson([event.node, event.message] as never))) sender.isComparable ??= true;
    else sender.unsent++;
  }
}
