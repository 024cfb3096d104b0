import { ASSERTIONS } from '../../checkers/assertions/checker.js';
import type { Origin } from '../../core/contracts/program-options.js';
import { AssayError } from '../../core/kernel/errors.js';
import { breaksEarly } from '../../core/ports/faults.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { predatesRevision16 } from '../record/corrections.js';

/** Options that a fresh run of guests has by default. A stored run or a schedule that lacks one had other events. */
export const FRESH_DEFAULTS = [
  'thrifty',
  'freeLogs',
  'tellsMembers',
  'assertions',
  'readsFirst',
  'watchesElections',
  'sparesRequests',
  'pinsHost',
  'linuxTcp',
  'awaitsCatchUp',
] as const;

/** All options that the repeat of an older run may have to turn off. */
export const NEWER_DEFAULTS = ['judgesChanges', 'pacesFinalReads', ...FRESH_DEFAULTS] as const;

type Switches = Pick<RunOptions, (typeof NEWER_DEFAULTS)[number]>;

export function switched(names: readonly (keyof Switches)[], isOn: boolean): Switches {
  return Object.fromEntries(names.map((name) => [name, isOn]));
}

/** The options with these defaults. What is turned off stays so, except in a schedule, where that is the default. */
export function withNewerDefaults(options: RunOptions, hasGuests: boolean): RunOptions {
  const { schedule } = options;
  const breaks =
    schedule?.faults.some(({ fault }) => breaksEarly(fault)) ??
    options.nemeses.some(({ name, options: own }) => name === 'partition' && 'breaks' in own);
  if (breaks && options.linuxTcp === false && !options.usersPlugins?.some(({ name }) => name === 'partition'))
    throw new AssayError(
      'bad-option',
      'a partition cannot break connections early while linux-tcp is turned off',
      'Leave out one of the two options.',
    );
  // The schedule may come from a run on real machines, which has no such option.
  const all = {
    ...(schedule?.shows?.checker === ASSERTIONS && { assertions: true }),
    ...(schedule && breaks && { linuxTcp: true }),
    ...options,
  };
  for (const name of ['pacesFinalReads', ...FRESH_DEFAULTS] as const) {
    const isOn = all[name] ?? !(name === 'pacesFinalReads' ? schedule?.shows : schedule);
    delete all[name];
    if (hasGuests && (isOn || !schedule)) all[name] = isOn;
  }
  // Other nodes get it with an episode that has its own load, and keep it in their schedule.
  const isDefault = options.nemeses.some(restrictsLoad);
  const { readsFirst = isDefault } = options;
  return !hasGuests && (readsFirst || isDefault) ? { ...all, readsFirst } : all;
}

/** The system's options with a former value came in the same revision as the newer disk. */
export function originOfOptions(run: RunOptions): Origin {
  if (!run.schedule) return 'new';
  return predatesRevision16(run) ? 'older-schedule' : 'stored';
}

/** A user's nemesis may have an option `load` of its own. */
function restrictsLoad({ options: { load } }: RunOptions['nemeses'][number]): boolean {
  return load === 'reads' || load === 'updates' || load === 'none';
}
