import { readFileSync } from 'node:fs';
import type { z } from 'zod';
import { AssayError, messageOf } from '../kernel/errors.js';
import { parseRecord } from '../store/parse-record.js';
import type { ResultKind, ResultsStore } from '../store/results.js';
import type { UsersPlugin } from '../store/users-plugins.js';

/** What the user chose for a hunt or an exploration. */
interface Choices {
  readonly system: string;
  readonly systemOptions: Readonly<Record<string, unknown>>;
  readonly usersPlugins?: readonly UsersPlugin[] | undefined;
  readonly nodes?: number | undefined;
  readonly backend?: string | undefined;
  readonly traces?: boolean | undefined;
  readonly seed?: number | undefined;
}

/**
 * The record of the hunt or exploration to continue: by its id, the beginning of its id, its folder, or `latest`.
 *
 * @param given must not differ from the earlier choices
 * @throws AssayError `not-found`, `bad-file`, or `bad-argument` if the searches differ
 */
export function earlierSearch<Stored extends Choices & { readonly id: string }>(
  store: ResultsStore,
  name: string,
  kind: ResultKind & { readonly schema: z.ZodType<Stored> },
  given: Choices,
): Stored {
  const { noun, schema } = kind;
  const file = store.open(name, kind).file(kind.file);
  let record: Stored;
  try {
    record = schema.parse(parseRecord(readFileSync(file, 'utf8')));
  } catch (error) {
    throw new AssayError('bad-file', `${file} is no ${noun}'s record: ${messageOf(error)}`, `Start a new ${noun}.`, {
      cause: error,
    });
  }
  const wasUsers = record.usersPlugins !== undefined;
  const isOtherNamesake = wasUsers ? !given.usersPlugins : given.usersPlugins?.[0]?.replacesBuiltIn;
  if (given.system === record.system && isOtherNamesake) {
    throw new AssayError(
      'bad-argument',
      `the ${noun} ${record.id} was of ${wasUsers ? "a user's" : "Assay's own"} system "${record.system}", but here the name means ${wasUsers ? "Assay's own" : 'yours'}`,
      `Continue it in a folder ${wasUsers ? 'with' : 'without'} that plugin, or leave out --resume to start a new ${noun}.`,
    );
  }
  const changed = [
    ...(given.system === record.system ? [] : ['the system']),
    ...Object.entries(given.systemOptions).flatMap(([option, value]) =>
      record.systemOptions[option] === value ? [] : [`the option ${option}`],
    ),
    ...(given.nodes === undefined || given.nodes === record.nodes ? [] : ['--nodes']),
    ...(given.backend === undefined || given.backend === (record.backend ?? 'sim') ? [] : ['--backend']),
    ...(given.seed === undefined || given.seed === record.seed ? [] : ['--seed']),
    ...(given.traces === false && record.traces !== false ? ['--without-traces'] : []),
  ];
  if (changed.length === 0) return record;
  throw new AssayError(
    'bad-argument',
    `the ${noun} ${record.id} had another value for ${changed.join(', ')}`,
    `Leave these options out to continue it, or leave out --resume to start a new ${noun}.`,
  );
}
