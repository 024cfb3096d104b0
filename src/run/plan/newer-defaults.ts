import { ASSERTIONS_CHECK } from '../../checkers/assertions/checker.js';
import type { OptionsOrigin } from '../../core/contracts/program-options.js';
import { type BehaviourSwitch, isImplicit, isOnByDefault, runHas, SWITCHES } from '../../core/contracts/revisions.js';
import { AssayError } from '../../core/kernel/errors.js';
import { breaksConnectionsEarly } from '../../core/ports/faults.js';
import type { RunOptions } from '../../results/store/run-record.js';

/** The switches that the plan of a run of guests fills in. A stored run that lacks one was made without it. */
export const GUEST_SWITCHES = SWITCHES.filter((name) => !isImplicit(name));

export function switchOptions(names: readonly BehaviourSwitch[], isOn: boolean): Pick<RunOptions, BehaviourSwitch> {
  return Object.fromEntries(names.map((name) => [name, isOn]));
}

/** The options with these defaults. What is turned off stays so, except in a schedule, where that is the default. */
export function withNewerDefaults(options: RunOptions, hasGuests: boolean): RunOptions {
  const { schedule } = options;
  const breaks =
    schedule?.faults.some(({ fault }) => breaksConnectionsEarly(fault)) ??
    options.nemeses.some(({ name, options: own }) => name === 'partition' && 'breaks' in own);
  if (breaks && options.linuxTcp === false && !options.usersPlugins?.some(({ name }) => name === 'partition'))
    throw new AssayError(
      'bad-option',
      'a partition cannot break connections early while linux-tcp is turned off',
      'Leave out one of the two options.',
    );
  // The schedule may be written by hand, or come from a run on real machines, and so lack these options.
  const all = {
    ...(schedule && (!schedule.shows || schedule.shows.checker === ASSERTIONS_CHECK) && { assertions: true }),
    ...(schedule && breaks && { linuxTcp: true }),
    ...options,
  };
  for (const name of GUEST_SWITCHES) {
    const isOn = all[name] ?? isOnByDefault(options, name);
    delete all[name];
    if (hasGuests && (isOn || !schedule)) all[name] = isOn;
  }
  // Other nodes get it with an episode that has its own load, and keep it in their schedule.
  const isDefault = options.nemeses.some(restrictsLoad);
  const { readsFirst = isDefault } = options;
  return !hasGuests && (readsFirst || isDefault) ? { ...all, readsFirst } : all;
}

export function originOfOptions(run: RunOptions): OptionsOrigin {
  if (!run.schedule) return 'new';
  return runHas(run, 'adapterDefaults') ? 'stored' : 'older-schedule';
}

/** A user's nemesis may have an option `load` of its own. */
function restrictsLoad({ options: { load } }: RunOptions['nemeses'][number]): boolean {
  return load === 'reads' || load === 'updates' || load === 'none';
}
