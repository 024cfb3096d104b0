import { distance } from 'fastest-levenshtein';
import { AssayError } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Random } from '../../core/kernel/random.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import type { Clock } from '../../core/ports/clock.js';
import { ANY_FILE, AT_START, isAnyFile, isFileOperation } from '../../core/ports/file-operations.js';
import { functionsNamed, lockOf, partsOf } from '../../core/ports/function-names.js';
import { type Entered, type Functions, shortName, type Wanted } from '../../core/ports/functions.js';
import type { AvoidedPlaces } from '../../core/ports/places.js';
import type { FaultLoad } from '../load/fault-load.js';
import type { PlannedNemesis } from '../plan/plan-nemesis.js';
import type { RunPlan } from '../plan/plan-run.js';
import type { FileOperations, FileWait } from './file-operations.js';
import { LeastTried } from './least-tried.js';
import { PlaceLottery } from './place-lottery.js';

/**
 * The two ways in which `at=any` waits: for how many places at once, and for how long. A busy place would always come
 * before one that runs seldom, so the second way drops those that are passed within `quietUs`.
 */
const ANY = {
  busy: { places: 12, quietUs: 0, waitUs: usFromMs(150), lastEntry: 4 },
  seldom: { places: 48, quietUs: usFromMs(60), waitUs: usFromMs(800), lastEntry: 1 },
} as const;

/** The share of the waits for a place that runs seldom, as long as all of them succeed. */
const SELDOM_SHARE = 0.5;

/** The share of the waits that are for one node, which gets their operations. Otherwise the leader would mostly come first. */
const ONE_NODE_SHARE = 0.8;

/** For `at=rare`: how many places are awaited at once. One that is passed within `quietUs` is not rare. */
const RARE = { places: 64, quietUs: usFromMs(200) } as const;

/** The share of those waits that are for places that have run. Much of a start runs again when a node installs a snapshot. */
const RUN_BEFORE_SHARE = 0.5;

/**
 * The operations that are added: to make a thread come, and to meet a fault that is no hold. Mostly one is under way at a
 * time, so that it is known which one is held.
 */
const OPERATIONS = { whileWaiting: [1, 1, 1, 2], atEntry: 3 } as const;

/** The time that a fault of an episode or a sequence gets to meet a file operation. */
export const FILE_WAIT_MS = 3000;

/** For `at=any-file`: the time after which any operation will do. */
const FILE_PATIENCE_US = usFromMs(2000);

const NEAREST = 5;

interface AimContext {
  readonly clock: Clock;
  readonly nodes: readonly NodeId[];
  readonly functions: Functions | undefined;
  readonly files: FileOperations;
  readonly avoided: AvoidedPlaces;
  readonly load: FaultLoad | undefined;
  /** The nodes that an audit keeps away. Default: none. */
  readonly absent?: () => readonly NodeId[];
  readonly signal: AbortSignal;
}

/** Waits for the entries at which the faults of nemeses with the option `at` begin. */
export class Aim {
  private readonly lotteries = { busy: new PlaceLottery(), seldom: new PlaceLottery(), rare: new PlaceLottery() };
  /** The waits for a place that runs seldom. One more of each keeps the first miss from ending them. */
  private readonly seldom = { waits: 1, hits: 1 };
  private readonly leastTried: LeastTried;

  constructor(private readonly context: AimContext) {
    this.leastTried = new LeastTried(context.files);
  }

  /** Whether the nemesis leaves the choice to Assay, and there is nothing to choose from. It then plays one round, as without `at`. */
  isBlind({ at }: PlannedNemesis): boolean {
    return isDrawn(at?.name) && !this.context.functions?.names('run').length;
  }

  /** The note for such a nemesis. */
  describeBlindness({ at, nemesis }: PlannedNemesis): string {
    const limits = this.context.functions?.limits ?? [];
    return [
      `nemesis ${nemesis.name} has no function for at=${at?.name}, and injects one fault without it.`,
      ...limits,
    ].join(' ');
  }

  /** @throws AssayError `bad-option` if the nemesis waits for a function that the program does not have */
  requireKnown({ at, nemesis }: PlannedNemesis): void {
    const { functions } = this.context;
    if (at && functions && !isDrawn(at.name) && !isFileOperation(at.name))
      named(at.name, functions, `nemesis ${nemesis.name}`);
  }

  /** Undefined if no such entry comes by `untilUs`. */
  async next({ at, nemesis }: PlannedNemesis, random: Random, untilUs: Micros): Promise<Entered | undefined> {
    const { functions, load } = this.context;
    if (!at || !functions) return undefined;
    const { name, entry } = at;
    const entered = await (name === 'any'
      ? this.anyEntry(functions, random, untilUs)
      : name === 'rare'
        ? this.rareEntry(functions, random, { entry, untilUs })
        : functions.next({ functions: named(name, functions, `nemesis ${nemesis.name}`), entry, untilUs }));
    if (entered && !nemesis.needsThreads) load?.add(OPERATIONS.atEntry);
    return entered;
  }

  /** The same for a file operation. Clients keep the nodes writing meanwhile. */
  async nextFile({ at, after }: PlannedNemesis, given: Omit<FileWait, 'clock'>): Promise<Entered | undefined> {
    const { clock, files, avoided, load } = this.context;
    const { name = ANY_FILE, entry = 1 } = at ?? {};
    const wait = { ...given, clock };
    const isAtStart = name.endsWith(AT_START);
    const [step = ''] = name.split(ANY_FILE);
    const waiting = isAnyFile(name)
      ? this.leastTried.next(wait, {
          isWanted: (operation) =>
            operation.startsWith(step) &&
            (!isAtStart || operation.endsWith(AT_START)) &&
            !avoided.hasOperation(operation),
          situation: `${name} ${after}`,
          patienceUs: FILE_PATIENCE_US,
        })
      : files.named(name, entry, wait);
    return await (load && !isAtStart ? load.probing(waiting) : waiting);
  }

  /** The note for a nemesis whose wait has ended without an entry. */
  describeMiss({ at, nemesis }: PlannedNemesis): string {
    const name = at?.name ?? '';
    const made = isFileOperation(name) && !isAnyFile(name) ? Object.keys(this.context.files.counts) : [];
    const nearest = made
      .sort((left, right) => distance(left, name) - left.length - (distance(right, name) - right.length))
      .slice(0, NEAREST);
    const hint = nearest.length > 0 ? `; the most similar file operations were ${nearest.join(', ')}` : '';
    return `nemesis ${nemesis.name} waited in vain for at=${name}${hint}`;
  }

  /** Tells whether the rest of the node went on while the thread was held. */
  learnHold({ function: place }: Entered, wentOn: boolean): void {
    for (const lottery of [this.lotteries.busy, this.lotteries.seldom]) lottery.learnHold(place, wentOn);
  }

  private async anyEntry(all: Functions, random: Random, untilUs: Micros): Promise<Entered | undefined> {
    const { clock, load, absent, signal } = this.context;
    const nodes = this.context.nodes.filter((node) => !absent?.().includes(node));
    const { seldom } = this;
    while (clock.nowUs() < untilUs && !signal.aborted) {
      const way = random.chance((SELDOM_SHARE * seldom.hits) / seldom.waits) ? 'seldom' : 'busy';
      const { places, quietUs, waitUs, lastEntry } = ANY[way];
      const functions = this.lotteries[way].draw(this.context.avoided.otherFunctions(all.names('run')), places, random);
      const node = random.chance(ONE_NODE_SHARE) ? random.pick(nodes) : undefined;
      const waiting = all.next({
        functions,
        node,
        entry: random.chance(0.5) ? 1 : random.int(1, lastEntry),
        notBeforeUs: clock.nowUs() + quietUs,
        untilUs: Math.min(untilUs, clock.nowUs() + waitUs),
      });
      load?.add(random.pick(OPERATIONS.whileWaiting), node);
      const entered = await (load?.probing(waiting, node) ?? waiting);
      this.lotteries[way].learn(functions, entered?.function);
      if (way === 'seldom') seldom.waits++;
      if (way === 'seldom' && entered) seldom.hits++;
      if (entered) return entered;
    }
    return undefined;
  }

  private async rareEntry(
    all: Functions,
    random: Random,
    wanted: Omit<Wanted, 'functions'>,
  ): Promise<Entered | undefined> {
    const among = all.names(random.chance(RUN_BEFORE_SHARE) ? 'run' : 'known');
    const functions = this.lotteries.rare.draw(this.context.avoided.otherFunctions(among), RARE.places, random);
    const entered = await all.next({ ...wanted, functions, notBeforeUs: this.context.clock.nowUs() + RARE.quietUs });
    this.lotteries.rare.learn(functions, entered?.function);
    return entered;
  }
}

/** The names that the run's nemeses or its schedule wait for. */
export function awaitedFunctions(plan: RunPlan): string[] {
  return [...new Set(codeLocationsOf(plan).filter((name) => !isDrawn(name)))].sort();
}

export function awaitsFunctions(plan: RunPlan): boolean {
  return codeLocationsOf(plan).length > 0;
}

function codeLocationsOf({ nemeses, options }: RunPlan): string[] {
  const names = [
    ...nemeses.map(({ at }) => at?.name),
    ...(options.schedule?.faults ?? []).map(({ at }) => at?.function),
  ];
  return names.flatMap((name) => (name === undefined || isFileOperation(name) ? [] : name));
}

function isDrawn(name: string | undefined): boolean {
  return name === 'any' || name === 'rare';
}

/** The functions that `given` names: among those that count, or else in the program's other libraries. */
export function namedIfAny(given: string, functions: Functions): string[] {
  const known = functionsNamed(given, functions.names('known'));
  return known.length > 0 ? known : functionsNamed(given, functions.names('extra'));
}

/** @throws AssayError `bad-option` with the nearest names, if {@link namedIfAny} finds none */
export function named(given: string, functions: Functions, owner: string): string[] {
  const found = namedIfAny(given, functions);
  if (found.length > 0) return found;
  const all = functions.names('known');
  const wanted = partsOf(given).at(-1) ?? [];
  const endOf = (parts: readonly string[]): string => parts.slice(-wanted.length).join('.').toLowerCase();
  const isLock = (name: string): boolean => lockOf(name).lock !== undefined;
  const nearest = all
    .filter((name) => isLock(name) === isLock(given))
    .map((name) => ({ name, distance: Math.min(...partsOf(name).map((each) => distance(endOf(each), endOf(wanted)))) }))
    .sort((left, right) => left.distance - right.distance)
    .slice(0, NEAREST)
    .map(({ name }) => shortName(name));
  const hints = [
    ...(nearest.length > 0 ? [`The most similar names are ${nearest.join(', ')}.`] : []),
    ...functions.limits,
  ];
  const wayOut = hints.join(' ') || 'The program has no functions that Assay can see.';
  throw new AssayError(
    'bad-option',
    `${owner} waits for the function "${given}", which the program does not have`,
    wayOut,
  );
}
