import { count } from '../../core/kernel/count.js';
import type { CampaignRecord } from '../store/campaign-record.js';
import type { RunRecord } from '../store/run-record.js';
import { nameWithOptions } from './describe-run.js';

/** The options of a title take at most this many characters, unless a single one is longer. */
const MOST_CHARACTERS = 56;

/** These say which program ran, so a title names them first. */
const PROGRAM_OPTIONS: readonly string[] = ['mutant', 'bin', 'source', 'image', 'release'];

type Titled = Pick<RunRecord, 'options' | 'optionsAtDefault'> | CampaignRecord;

/** The system's options that differ from their defaults. */
export function changedOptionsOf(record: Titled): Record<string, unknown> {
  const { systemOptions = {} } = ('options' in record ? record.options : (record.plan?.options ?? record.search)) ?? {};
  return Object.fromEntries(Object.entries(systemOptions).filter(([name]) => !record.optionsAtDefault?.includes(name)));
}

/** What follows the system's name in a title: " (mutant=elect-double-vote, reads=log, and 9 more options)", or nothing. */
export function optionsInTitle(record: Titled): string {
  const changed = Object.entries(changedOptionsOf(record));
  const textOf = (options: typeof changed): string => nameWithOptions('', Object.fromEntries(options));
  if (changed.length < 2 || textOf(changed).length <= MOST_CHARACTERS) return textOf(changed);
  // A campaign puts the user's options after those that it has drawn.
  const isProgram = ([name]: (typeof changed)[number]): number => Number(PROGRAM_OPTIONS.includes(name));
  const ranked = changed.toReversed().sort((left, right) => isProgram(right) - isProgram(left));
  const shown = ranked.filter((_, at) => at === 0 || textOf(ranked.slice(0, at + 1)).length <= MOST_CHARACTERS);
  return `${textOf(shown).slice(0, -1)}, and ${count(changed.length - shown.length, 'more option')})`;
}
