import { hash32 } from '../../core/kernel/hash.js';
import type { RunOptions } from '../../results/store/run-record.js';
import type { ChosenNemesis } from '../../results/store/strategy-states.js';
import { optionMsOf } from './option-space.js';

/** The list of `hunt --nemesis`. Undefined without that flag. */
type Chosen = readonly ChosenNemesis[] | undefined;

/** Whether the hunt may use this nemesis with any options, as it must for faults that serve its own purposes. */
export function allowsAnyOptions(name: string, chosen: Chosen): boolean {
  return chosen?.some((each) => each.name === name && Object.keys(each.options).length === 0) ?? true;
}

/** Whether the list has steps in a fixed order, which make no sense apart. */
export function isScripted(chosen: Chosen): boolean {
  return chosen?.some(({ options }) => 'after' in options) ?? false;
}

/**
 * The entry of the list that allows this nemesis. The user's numbers and times replace those of a schedule. But a
 * schedule that names another target or kind is not allowed, because it would no longer do what it is for.
 */
export function chosenEntryFor({ name, options }: ChosenNemesis, chosen: Chosen = []): ChosenNemesis | undefined {
  // A data-loss check chooses its own victims and times.
  const isFixed = options.after === 'episode' || options.after === 'quorum';
  const mayReplace = (option: string) => !isFixed && !/^[a-z]/.test(String(options[option] ?? ''));
  const differences = (entry: ChosenNemesis) =>
    Object.keys(entry.options).filter((option) => textOf(entry.options[option]) !== textOf(options[option]));
  const fitting = chosen.filter((entry) => entry.name === name && differences(entry).every(mayReplace));
  const [exact] = fitting
    .filter((entry) => differences(entry).length === 0)
    .sort((left, right) => Object.keys(right.options).length - Object.keys(left.options).length);
  return exact ?? fitting[hash32(JSON.stringify(options), 0) % fitting.length];
}

/** An option without a value is a switch that is on. */
function textOf(value: unknown): string {
  return value === '' ? 'true' : String(value);
}

/**
 * The run with only the chosen nemeses, with the user's options, and long enough for the times among these.
 *
 * @param adapt changes the options of the remaining nemeses, before the user's options replace them
 */
export function withChosenOnly(run: RunOptions, chosen: Chosen, adapt = (same: RunOptions) => same): RunOptions {
  const adapted = adapt(run);
  if (!chosen) return adapted;
  let { timeLimitMs } = run;
  const nemeses = run.nemeses.flatMap((nemesis, index) => {
    const given = chosenEntryFor(nemesis, chosen)?.options;
    if (!given) return [];
    const options = { ...adapted.nemeses[index]?.options, ...given };
    // Episodes and steps take their time in any case.
    if (!options.episode && !options.after)
      timeLimitMs = Math.max(
        timeLimitMs,
        Math.ceil((optionMsOf(given.interval) || 0) + (optionMsOf(given.duration) || 0)),
      );
    return { ...nemesis, options };
  });
  return { ...adapted, nemeses, timeLimitMs };
}
