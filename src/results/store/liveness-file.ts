import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { CRASH_CAUSES, EXCUSES } from '../../core/history/events.js';
import { type LivenessEvent, QUIET_PERIOD_TESTS } from '../../core/history/liveness-events.js';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { readLines } from '../../core/reading/line-reader.js';
import { recordedFile } from '../../core/reading/recorded-file.js';
import { hideSecretsIn } from '../../core/secrets/hide-secrets.js';
import { upgradeEvent } from './upgrade/events.js';

export const LIVENESS_FILE = 'liveness.ndjson';

export function livenessText(events: readonly LivenessEvent[]): string {
  return events.map((event) => `${JSON.stringify(hideSecretsIn(event))}\n`).join('');
}

/**
 * Reads the liveness events in a run's folder. Returns none if the file is missing.
 *
 * @throws AssayError `bad-file`, naming file and line
 */
export async function readLivenessEvents(folder: string): Promise<LivenessEvent[]> {
  const file = recordedFile(join(folder, LIVENESS_FILE));
  if (!existsSync(file)) return [];
  const schema = eventSchema();
  const events: LivenessEvent[] = [];
  for await (const { text, number: line } of readLines(file)) {
    if (text.trim() === '') continue;
    try {
      const event: LivenessEvent = JSON.parse(text);
      const issue = schema.safeParse(event).error?.issues[0];
      if (issue) throw new Error(`${issue.path.join('.') || 'the event'}: ${issue.message}`);
      events.push(event.kind === 'note' ? (upgradeEvent(event) as LivenessEvent) : event);
    } catch (error) {
      throw new AssayError(
        'bad-file',
        `${file}, line ${line} is not a valid liveness event: ${messageOf(error)}`,
        'Restore the file, or correct that line.',
      );
    }
  }
  return events;
}

function eventSchema(): z.ZodType {
  const time = z.number().nonnegative();
  const node = z.string();
  const event = <Kind extends LivenessEvent['kind']>(kind: Kind, fields: z.ZodRawShape = {}) =>
    z.object({ kind: z.literal(kind), timeUs: time, ...fields });
  const crash = event('crash', { node, cause: z.enum(CRASH_CAUSES), log: z.array(z.string()) });
  return z.discriminatedUnion('kind', [
    event('lag', { sinceUs: time, lostUs: time }),
    crash,
    event('note', { text: z.string(), excuse: z.enum(EXCUSES).optional(), crash }),
    event('assertion', { node, type: z.string(), message: z.string(), outcome: z.string() }),
    event('digest', { node, applied: z.array(z.unknown()) }),
    event('rest'),
    event('rested', { skipped: z.string().optional() }),
    event('statuses', { changed: z.record(node, z.object({ up: z.boolean() })) }),
    event('asked', {
      sinceUs: time,
      operation: z.object({ f: z.string() }),
      answer: z.object({ type: z.enum(['ok', 'fail', 'info']) }),
    }),
    event('lost', { node, request: z.string(), isToMany: z.boolean() }),
    event('request', { node, what: z.string() }),
    event('transfer', { node, target: node, detail: z.string() }),
    event('change', { change: z.object({ node }), reply: z.object({ confirmed: z.boolean(), detail: z.string() }) }),
    event('try', { exam: z.enum(QUIET_PERIOD_TESTS) }),
    event('tried'),
  ]);
}
