import { distance } from 'fastest-levenshtein';
import { AssayError } from '../../core/kernel/errors.js';
import type { Random } from '../../core/kernel/random.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import type { Clock } from '../../core/ports/clock.js';
import { functionsNamed, partsOf } from '../../core/ports/function-names.js';
import { type Entered, type Functions, shortName } from '../../core/ports/functions.js';
import type { FaultLoad } from '../load/fault-load.js';
import type { PlannedNemesis } from '../plan/plan-nemesis.js';
import type { RunPlan } from '../plan/plan-run.js';

/** For `at=any`: how many functions are awaited at once, for how long, and the latest entry that is drawn. */
const ANY = { functions: 6, waitUs: usFromMs(150), lastEntry: 4 } as const;

/** For `at=rare`: how many functions are awaited at once. One that runs within `quietUs` is not rare. */
const RARE = { functions: 64, quietUs: usFromMs(200) } as const;

/** The operations that are added: to make a thread come, and to race with it while it is held. */
const OPERATIONS = { whileWaiting: 2, atEntry: 3 } as const;

const NEAREST = 5;

interface AimContext {
  readonly clock: Clock;
  readonly functions: Functions | undefined;
  readonly load: FaultLoad | undefined;
  readonly signal: AbortSignal;
}

/** Waits for the entries at which the faults of nemeses with the option `at` begin. */
export class Aim {
  /** The functions that have had their turn for `at=any`. So one that runs seldom gets as many as a busy one. */
  private readonly tried = new Set<string>();

  constructor(private readonly context: AimContext) {}

  /** Whether the nemesis leaves the choice to Assay, and there is nothing to choose from. It then plays one round, as without `at`. */
  isBlind({ at }: PlannedNemesis): boolean {
    return isDrawn(at?.name) && !this.context.functions?.names('run').length;
  }

  /** @throws AssayError `bad-option` if the nemesis waits for a function that the program does not have */
  requireKnown({ at, nemesis }: PlannedNemesis): void {
    const { functions } = this.context;
    if (at && functions && !isDrawn(at.name)) named(at.name, functions, `nemesis ${nemesis.name}`);
  }

  /** Undefined if no such entry comes by `untilUs`. */
  async next({ at, nemesis }: PlannedNemesis, random: Random, untilUs: Micros): Promise<Entered | undefined> {
    const { clock, functions, load } = this.context;
    if (!at || !functions) return undefined;
    const { name, entry } = at;
    const entered = await (name === 'any'
      ? this.anyEntry(functions, random, untilUs)
      : name === 'rare'
        ? functions.next({
            functions: sample(functions.names('known'), RARE.functions, random),
            entry,
            notBeforeUs: clock.nowUs() + RARE.quietUs,
            untilUs,
          })
        : functions.next({ functions: named(name, functions, `nemesis ${nemesis.name}`), entry, untilUs }));
    if (entered) load?.add(OPERATIONS.atEntry);
    return entered;
  }

  private async anyEntry(all: Functions, random: Random, untilUs: Micros): Promise<Entered | undefined> {
    const { clock, load, signal } = this.context;
    while (clock.nowUs() < untilUs && !signal.aborted) {
      const run = all.names('run');
      if (run.every((name) => this.tried.has(name))) this.tried.clear();
      const untried = run.filter((name) => !this.tried.has(name));
      const functions = sample(untried, ANY.functions, random);
      const entry = random.chance(0.5) ? 1 : random.int(2, ANY.lastEntry);
      const waiting = all.next({ functions, entry, untilUs: Math.min(untilUs, clock.nowUs() + ANY.waitUs) });
      load?.add(OPERATIONS.whileWaiting);
      const entered = await (load?.probing(waiting) ?? waiting);
      for (const name of entered ? [entered.function] : functions) this.tried.add(name);
      if (entered) return entered;
    }
    return undefined;
  }
}

/** The names that the run's nemeses or its schedule wait for. */
export function awaitedFunctions({ nemeses, options }: RunPlan): string[] {
  const names = [
    ...nemeses.map(({ at }) => at?.name),
    ...(options.schedule?.faults ?? []).map(({ at }) => at?.function),
  ];
  return [...new Set(names.flatMap((name) => (name === undefined || isDrawn(name) ? [] : name)))].sort();
}

function isDrawn(name: string | undefined): boolean {
  return name === 'any' || name === 'rare';
}

function sample(names: readonly string[], most: number, random: Random): string[] {
  return names.length <= most ? [...names] : Array.from({ length: most }, () => random.pick(names));
}

/**
 * The functions that `given` names: among those that count, or else in the program's other libraries.
 *
 * @throws AssayError `bad-option` with the nearest names, if there is none
 */
export function named(given: string, functions: Functions, owner: string): string[] {
  const all = functions.names('known');
  for (const names of [all, functions.names('extra')]) {
    const found = functionsNamed(given, names);
    if (found.length > 0) return found;
  }
  const wanted = partsOf(given).at(-1) ?? [];
  const endOf = (parts: readonly string[]): string => parts.slice(-wanted.length).join('.').toLowerCase();
  const nearest = all
    .map((name) => ({ name, distance: Math.min(...partsOf(name).map((each) => distance(endOf(each), endOf(wanted)))) }))
    .sort((left, right) => left.distance - right.distance)
    .slice(0, NEAREST)
    .map(({ name }) => shortName(name));
  const hints = [...(nearest.length > 0 ? [`The nearest are ${nearest.join(', ')}.`] : []), ...functions.limits];
  const wayOut = hints.join(' ') || 'The program has no functions that Assay can see.';
  throw new AssayError(
    'bad-option',
    `${owner} waits for the function "${given}", which the program does not have`,
    wayOut,
  );
}
