// A change may remove, rename or renumber the function, lock or file operation at which a fault begins. README.md has the rules.

import { distance } from 'fastest-levenshtein';
import type { Micros } from '../../core/kernel/units.js';
import { isFileOperation, matchesOperation } from '../../core/ports/file-operations.js';
import { functionsNamed, parseLockName, withoutParameters } from '../../core/ports/function-names.js';
import { type SeenFunction, shortName } from '../../core/ports/functions.js';
import type { RunOptions } from '../../results/store/run-record.js';
import type { Schedule } from '../../results/store/schedule.js';
import type { TryResult } from '../../results/store/strategy-states.js';
import type { RunEvents } from '../../run/record/run-events.js';

/** The code may have moved into another function, so some neighbours are always of others. */
const MOST_NEIGHBOURS = { all: 8, ofSameFunction: 6 } as const;

/**
 * So many attempts try all neighbours, also those of a lock that is still taken and may have been renumbered. Later ones
 * try only the neighbours of a location that is gone, and only those that a run has entered.
 */
const THOROUGH_ATTEMPTS = 3;

const MOST_TELLING_FIRST: readonly TryResult['outcome'][] = ['failed', 'passed', 'diverted', 'missed'];

/** A code location that a schedule waits for, as one run of a changed program has seen it. */
export interface AwaitedLocation {
  readonly name: string;
  readonly isEntered: boolean;
  /** Other locations that ran, the nearest first. */
  readonly neighbours: readonly string[];
}

export function awaitedLocations(
  { faults }: Schedule,
  { injections, startUs }: Pick<RunEvents, 'injections' | 'startUs'>,
  functions: readonly Pick<SeenFunction, 'name' | 'firstUs'>[],
): AwaitedLocation[] {
  const entered = injections.flatMap(({ at }) => at?.function ?? []);
  return [...new Set(faults.flatMap(({ at }) => at?.function ?? []))].map((name) => {
    const isEntered = isFileOperation(name)
      ? entered.some((each) => matchesOperation(name, each))
      : functionsNamed(name, entered).length > 0;
    const isRenumbered = (other: string): boolean => isLock(name) && isLock(other) && ownerOf(other) === ownerOf(name);
    const neighbours = functions
      .filter((other) => isFileOperation(other.name) === isFileOperation(name))
      .flatMap(({ name: other, firstUs }) =>
        other === name || firstUs === undefined || (isEntered && !isRenumbered(other))
          ? []
          : { other, distance: distanceBetween(name, other, firstUs - startUs) },
      )
      .sort((left, right) => left.distance - right.distance)
      .filter(({ other }, index) => index < MOST_NEIGHBOURS.ofSameFunction || ownerOf(other) !== ownerOf(name));
    return { name, isEntered, neighbours: neighbours.slice(0, MOST_NEIGHBOURS.all).map(({ other }) => other) };
  });
}

/**
 * The same function comes first. Then locks stand for locks, and similar names for names. A location that first ran under
 * the load is likelier than one of the start.
 */
function distanceBetween(wanted: string, other: string, sinceLoadUs: Micros): number {
  const [one, another] = [ownerOf(wanted), ownerOf(other)];
  if (one === another) return -1 / (1 + Math.abs((parseLockName(wanted).lock ?? 0) - (parseLockName(other).lock ?? 0)));
  const spelling =
    distance(shortName(one), shortName(another)) / Math.max(shortName(one).length, shortName(another).length);
  return spelling + (isLock(wanted) === isLock(other) ? 0 : 0.5) + (sinceLoadUs < 0 ? 0.25 : 0);
}

function ownerOf(name: string): string {
  return withoutParameters(parseLockName(name).function);
}

function isLock(name: string): boolean {
  return parseLockName(name).lock !== undefined;
}

/** Plays the attempts of one schedule. Where a location has moved, an attempt has one run for each of its neighbours. */
export class MovedLocations {
  private readonly entered = new Set<string>();
  private readonly fitting = new Set<string>();
  private attempts = 0;

  /**
   * @param play gets " at `put#lock2`" for a run at a neighbour
   * @returns the most telling run. Undefined if one was not made.
   */
  async attempt<Played extends TryResult & { readonly awaited?: readonly AwaitedLocation[] | undefined }>(
    options: RunOptions,
    play: (options: RunOptions, where: string) => Promise<Played | undefined>,
  ): Promise<Played | undefined> {
    const first = await play(options, '');
    if (!first?.awaited || first.outcome === 'failed') return first;
    for (const { name, isEntered } of first.awaited) if (isEntered) this.entered.add(name);
    // If an earlier attempt has entered a location, this one has only missed it.
    const gone = first.outcome === 'missed' ? first.awaited.filter(({ name }) => !this.entered.has(name)) : [];
    const isThorough = this.attempts++ < THOROUGH_ATTEMPTS;
    const moved = gone.length > 0 || !isThorough ? gone : first.awaited.filter(({ isEntered }) => isEntered);
    const played: Played[] = [first];
    for (let index = 0; moved.some(({ neighbours }) => index < neighbours.length); index++) {
      const names = new Map(moved.map(({ name, neighbours }) => [name, neighbours[index] ?? neighbours[0] ?? name]));
      const where = ` at \`${[...names.values()].map(shortName).join(', ')}\``;
      if (!isThorough && !this.fitting.has(where)) continue;
      const tried = await play(waitingFor(names, options), where);
      if (!tried || tried.outcome === 'failed') return tried;
      if (tried.outcome !== 'missed') this.fitting.add(where);
      if (gone.length > 0) played.push({ ...tried, instead: gone.map(({ name }) => shortName(name)).join(', ') });
    }
    return played.sort(
      (left, right) => MOST_TELLING_FIRST.indexOf(left.outcome) - MOST_TELLING_FIRST.indexOf(right.outcome),
    )[0];
  }
}

/** Undefined unless attempts were made at the neighbours of a location. */
export function describeMoved(tries: readonly TryResult[]): string | undefined {
  const name = tries.find(({ instead }) => instead)?.instead;
  return (
    name &&
    `The program no longer reaches \`${name}\`, so the attempts used the ${isFileOperation(name) ? 'file operations' : 'functions and locks'} around it.`
  );
}

function waitingFor(names: ReadonlyMap<string, string>, options: RunOptions): RunOptions {
  const faults = (options.schedule?.faults ?? []).map((each) =>
    each.at ? { ...each, at: { ...each.at, function: names.get(each.at.function) ?? each.at.function } } : each,
  );
  return { ...options, schedule: { ...options.schedule, faults } };
}
