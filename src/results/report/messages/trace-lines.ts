import type { FactMessage, LogLine } from '../../../core/contracts/message-log.js';
import { type RaftMessage, raftFieldsOf } from '../../../core/history/raft/facts.js';
import type { TraceEvent } from '../../../core/history/trace.js';
import { AssayError } from '../../../core/kernel/errors.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import type { Micros } from '../../../core/kernel/units.js';
import { readLineBatches } from '../../../core/reading/line-reader.js';
import { stepName } from '../run-view/event-lines.js';

/** A line of a trace or of a log of messages, with the fields that can be extracted without parsing it. */
export interface TraceLine {
  readonly text: string;
  readonly number: number;
  readonly timeUs: Micros;
  /** The step's name. A log's messages and their arrivals are called as in a trace. */
  readonly name: string;
}

/** Visits the lines of such a file, as far as it can be read. */
export async function visitTrace(file: string, visit: (line: TraceLine) => void): Promise<void> {
  try {
    for await (const lines of readLineBatches(file)) {
      for (const { text, number } of lines) {
        const time = /"(?:time|sent)Us":(\d+)/.exec(text)?.[1];
        if (time !== undefined) visit({ text, number, timeUs: Number(time), name: nameOf(text) });
      }
    }
  } catch (error) {
    // Ignore a missing or damaged trace, which the report mentions elsewhere.
    if (!(error instanceof AssayError)) throw error;
  }
}

function nameOf(text: string): string {
  return text.startsWith('{"id":') ? 'Send' : text.startsWith('{"delivered":') ? 'Receive' : stepName(text);
}

export interface SentMessage extends FactMessage {
  /** The message as a trace has it, or in the words of Raft's paper. */
  readonly fields?: unknown;
  /** The line of its arrival. */
  deliveryId?: number | undefined;
}

/** What a line says. A message and its arrivals have the same `key`, and so have the identical messages of a trace. */
export type LineContent =
  | { readonly kind: 'sent'; readonly key: string; readonly message: SentMessage }
  | { readonly kind: 'arrived'; readonly key: string }
  | { readonly kind: 'step'; readonly event: { readonly name: string; readonly node: NodeId } };

/**
 * Undefined if the line is damaged, or shows nothing. Earlier releases have stored Raft's messages as a trace, and have named
 * the node of a start in `started`.
 *
 * @param isRaft whether a log of messages is Raft's
 */
export function contentOf(line: TraceLine, isRaft: boolean): LineContent | undefined {
  return tryOrUndefined(() => {
    const json: LogLine | TraceEvent | { readonly started: NodeId; readonly node?: never } = JSON.parse(line.text);
    if ('kind' in json) return json.kind === 'trace' ? ofTrace(json, line) : undefined;
    if ('delivered' in json) return { kind: 'arrived', key: String(json.delivered) };
    if ('started' in json) return { kind: 'step', event: { name: 'InitState', node: json.node ?? json.started } };
    if (!('id' in json)) return undefined;
    const fields = isRaft ? raftFieldsOf(json as RaftMessage) : undefined;
    return { kind: 'sent', key: String(json.id), message: { ...json, fields } };
  });
}

function ofTrace(event: TraceEvent, { number: id, timeUs: sentUs }: TraceLine): LineContent | undefined {
  const step = event.name === 'GroupStep' ? event.step : event;
  if (step.name !== 'Send' && step.name !== 'Receive') return { kind: 'step', event };
  const [from, to] = step.name === 'Send' ? [event.node, step.to] : [step.from, event.node];
  if (typeof from !== 'string' || typeof to !== 'string') return undefined;
  const { type, rpcNumber, entries, lastEntries: _, entryCount = entries?.length, ...rest } = Object(step.message);
  const fields = event.name === 'GroupStep' ? { group: event.group, message: step.message } : (step.message ?? null);
  // The arrival of Raft's entries need not repeat them.
  const same = type === 'AppendEntries' ? [Object(fields).group, rpcNumber ?? [entryCount, rest]] : fields;
  const key = JSON.stringify([from, to, same]);
  if (step.name === 'Receive') return { kind: 'arrived', key };
  return {
    kind: 'sent',
    key,
    message: { id, from, to, sentUs, type: typeof type === 'string' ? type : 'message', fields },
  };
}
