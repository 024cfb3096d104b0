import { decodeEvent } from '../../../core/history/codec.js';
import type { RunEvent } from '../../../core/history/events.js';
import { messageOf } from '../../../core/kernel/errors.js';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import { type Line, readLineBatches } from '../../../core/reading/line-reader.js';
import { upgradeEvent } from '../../store/upgrade/events.js';

/**
 * Extracts the step's name from a raw trace line, so that the many lines with messages need not be parsed. For a step
 * in a Raft group, returns the name of the inner Raft step.
 */
export function stepName(line: string): string {
  const name = nameAfter(line, 0);
  // Parse the whole line if the first `name` is inside a nested object, as may happen in a user's step.
  if (line.lastIndexOf('{', line.indexOf('"name":"')) > 0)
    return tryOrUndefined<string>(() => JSON.parse(line).name) ?? name;
  return name === 'GroupStep' && line.includes('"step":{') ? nameAfter(line, line.indexOf('"step":')) : name;
}

function nameAfter(line: string, from: number): string {
  const start = line.indexOf('"name":"', from) + 8;
  return line.slice(start, line.indexOf('"', start));
}

/** The unreadable parts of an event file. */
export interface UnreadableParts {
  /** Number of unreadable lines. A killed harness leaves at most one: its last, cut off. */
  lines: number;
  /** Why the first of these lines, or the whole file, cannot be read. */
  first?: string;
}

/**
 * Visits the events of an NDJSON file. A damaged file is no error, because a report matters most after something went
 * wrong: unreadable lines are skipped and counted, and a missing file has no events.
 *
 * @param wanted decides from a raw line whether to parse it
 */
export async function visitEvents(
  file: string,
  visit: (event: RunEvent) => void,
  wanted: (line: string) => boolean = () => true,
): Promise<UnreadableParts> {
  const damage: UnreadableParts = { lines: 0 };
  for await (const lines of readableLines(file, damage)) {
    for (const { text, number: line } of lines) {
      if (text === '' || !wanted(text)) continue;
      let event: RunEvent;
      try {
        event = upgradeEvent(decodeEvent(text, { file, line }));
      } catch (error) {
        damage.lines++;
        damage.first ??= messageOf(error);
        continue;
      }
      visit(event);
    }
  }
  return damage;
}

async function* readableLines(file: string, damage: UnreadableParts): AsyncGenerator<readonly Line[]> {
  try {
    yield* readLineBatches(file);
  } catch (error) {
    damage.first ??= messageOf(error);
  }
}
