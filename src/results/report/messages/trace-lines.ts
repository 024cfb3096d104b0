import type { TraceEvent } from '../../../core/history/trace.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import type { Micros } from '../../../core/kernel/units.js';
import { readLineBatches } from '../../../core/reading/line-reader.js';
import { stepName } from '../run-view/event-lines.js';
import type { LocalStep, Message } from './messages.js';

/** A line of a trace or of a log of messages, with the fields that can be extracted without parsing it. */
export interface TraceLine {
  readonly text: string;
  readonly number: number;
  readonly timeUs: Micros;
}

/** Visits the lines of such a file, as far as it can be read. */
export async function visitTrace(file: string, visit: (line: TraceLine) => void): Promise<void> {
  try {
    for await (const lines of readLineBatches(file)) {
      for (const { text, number } of lines) {
        const time = /"(?:time|sent)Us":(\d+)/.exec(text)?.[1];
        if (time !== undefined) visit({ text, number, timeUs: Number(time) });
      }
    }
  } catch (error) {
    // Ignore a missing or damaged trace, which the report mentions elsewhere.
    if (!(error instanceof AssayError)) throw error;
  }
}

/** The message that a line sends or receives. Undefined for any other line. */
export function messageOfLine(line: TraceLine): Omit<Message, 'sentUs' | 'receivedUs'> | undefined {
  const event = eventOn(line);
  const step = event?.name === 'GroupStep' ? event.step : event;
  if (!event || (step?.name !== 'Send' && step?.name !== 'Receive')) return undefined;
  if (typeof (step.name === 'Send' ? step.to : step.from) !== 'string') return undefined;
  const { type } = (step.message ?? {}) as { type?: unknown };
  const content = event.name === 'GroupStep' ? { group: event.group, message: step.message } : step.message;
  return {
    from: step.name === 'Send' ? event.node : step.from,
    to: step.name === 'Send' ? step.to : event.node,
    type: typeof type === 'string' ? type : 'message',
    content: JSON.stringify(content ?? null),
  };
}

/** The step on a line. Undefined if the line is damaged. */
export function stepOfLine(line: TraceLine): LocalStep | undefined {
  const event = eventOn(line);
  if (!event) return undefined;
  const { kind: _, name: __, timeUs, node, ...rest } = event;
  return { node, timeUs, name: stepName(line.text), content: JSON.stringify(rest) };
}

function eventOn({ text }: TraceLine): TraceEvent | undefined {
  const event = tryOrUndefined(() => JSON.parse(text) as TraceEvent);
  return event?.kind === 'trace' ? event : undefined;
}
