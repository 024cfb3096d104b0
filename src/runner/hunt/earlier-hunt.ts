import { readFileSync } from 'node:fs';
import { AssayError, messageOf } from '../../kernel/errors.js';
import type { ResultsStore } from '../../store/results.js';
import { HUNT_FILE, type HuntRecord, huntRecordSchema } from './hunt-record.js';

/**
 * The record of the hunt to continue: by its id, the beginning of its id, its folder, or `latest`.
 *
 * @param given what the user chose for this hunt. It must not differ from the earlier one.
 * @throws AssayError `not-found`, `bad-file`, or `bad-argument` if the hunts differ
 */
export function earlierHunt(
  store: ResultsStore,
  name: string,
  system: string,
  given: {
    readonly systemOptions: Readonly<Record<string, unknown>>;
    readonly nodes?: number | undefined;
    readonly traces?: boolean | undefined;
    readonly seed?: number | undefined;
  },
): HuntRecord {
  const file = store.open(name, { noun: 'hunt', file: HUNT_FILE, command: 'hunt' }).file(HUNT_FILE);
  let record: HuntRecord;
  try {
    record = huntRecordSchema.parse(JSON.parse(readFileSync(file, 'utf8')));
  } catch (error) {
    throw new AssayError('bad-file', `${file} is not the record of a hunt: ${messageOf(error)}`, 'Start a new hunt.', {
      cause: error,
    });
  }
  const changed = [
    ...(system === record.system ? [] : ['the system']),
    ...Object.entries(given.systemOptions).flatMap(([option, value]) =>
      record.systemOptions[option] === value ? [] : [`the option ${option}`],
    ),
    ...(given.nodes === undefined || given.nodes === record.nodes ? [] : ['--nodes']),
    ...(given.seed === undefined || given.seed === record.seed ? [] : ['--seed']),
    ...(given.traces === false && record.traces !== false ? ['--without-traces'] : []),
  ];
  if (changed.length === 0) return record;
  throw new AssayError(
    'bad-argument',
    `the hunt ${record.id} had another value for ${changed.join(', ')}`,
    'Leave these options out to continue it, or leave out --resume to start a new hunt.',
  );
}
