import { distance } from 'fastest-levenshtein';
import { AssayError } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Random } from '../../core/kernel/random.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import type { Clock } from '../../core/ports/clock.js';
import {
  ANY_FILE,
  AT_START_SUFFIX,
  isAnyFile,
  isAnyFileOfStep,
  isFileOperation,
  matchesAnyFile,
} from '../../core/ports/file-operations.js';
import { functionsNamed, parseLockName, splitFunctionName } from '../../core/ports/function-names.js';
import {
  AT_OWN_CODE,
  type AwaitedFunctions,
  type FunctionTracer,
  isChosenByAssay,
  isCodeSweep,
  type PausedEntry,
  shortName,
} from '../../core/ports/functions.js';
import type { AvoidedPlaces } from '../../core/ports/places.js';
import type { FileOperationWatch, FileWait } from '../context/trackers/file-operations.js';
import type { LoadAroundFaults } from '../load/fault-load.js';
import type { PlannedNemesis } from '../plan/plan-nemesis.js';
import { isAwaitedEvent } from '../plan/round-options.js';
import { LeastTriedChooser } from './least-tried.js';
import { OwnCodeSweep } from './own-code-sweep.js';
import { WeightedPlaceSampler } from './place-sampler.js';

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

/**
 * For the program's own code: the most places that a hunt can take in turn, their share of the waits of `at=any` and
 * `at=rare`, and the fewest rounds of a sweep. With more places, `at=own-code` draws as `at=any` does.
 */
const OWN = { mostPlaces: 1500, shareOfDrawn: 0.5, leastRounds: 10 } as const;

/** Whether `at=own-code` takes these places of a program's own code in turn. Otherwise it ends after a few rounds. */
export function canBeSwept(places: readonly string[]): boolean {
  return places.length > 0 && places.length <= OWN.mostPlaces;
}

/** The shares of the waits for own code that are for the leader at least, and for a later entry, as into a shared helper. */
const OWN_SHARES = { leader: 0.5, laterEntry: 0.25 } as const;

/** The share of the waits whose requests come in conflicting pairs. */
const CONFLICT_SHARE = { own: 0.75, drawn: 0.4 } as const;

/** For `at=rare`: how many places are awaited at once. One that is passed within `quietUs` is not rare. */
const RARE = { places: 64, quietUs: usFromMs(200) } as const;

/** The share of those waits that are for places that have run. Much of a start runs again when a node installs a snapshot. */
const RUN_BEFORE_SHARE = 0.5;

/** The operations that are added to meet a fault that is no hold. */
const OPERATIONS_AT_ENTRY = 3;

/** The time that a fault of an episode or a scripted scenario gets to meet a file operation. */
export const FILE_WAIT_MS = 3000;

/** For `at=any-file`: the time after which any operation will do. */
const FILE_PATIENCE_US = usFromMs(2000);

const NEAREST = 5;

interface AimContext {
  readonly clock: Clock;
  readonly nodes: readonly NodeId[];
  readonly leader: () => NodeId | undefined;
  readonly functions: FunctionTracer | undefined;
  readonly files: FileOperationWatch;
  readonly avoided: AvoidedPlaces;
  readonly load: LoadAroundFaults | undefined;
  /** The nodes that an audit keeps away. Default: none. */
  readonly absent?: () => readonly NodeId[];
  readonly signal: AbortSignal;
}

/** Waits for the entries at which the faults of nemeses with the option `at` begin. */
export class EntryWaiter {
  private readonly lotteries = {
    busy: new WeightedPlaceSampler(),
    seldom: new WeightedPlaceSampler(),
    rare: new WeightedPlaceSampler(),
  };
  /** The waits for a place that runs seldom. One more of each keeps the first miss from ending them. */
  private readonly seldom = { waits: 1, hits: 1 };
  private readonly leastTried: LeastTriedChooser;
  private readonly own = new OwnCodeSweep();
  /** After `at=own-code`, what is left of that code is rare. So `at=rare` keeps to it, until a wait is in vain. */
  private keepsToOwn = false;

  constructor(private readonly context: AimContext) {
    this.leastTried = new LeastTriedChooser(context.files);
  }

  /** Whether the nemesis leaves the choice to Assay, and there is nothing to choose from. It then plays one round, as without `at`. */
  isBlind({ at }: PlannedNemesis): boolean {
    return isChosenByAssay(at?.name) && !this.context.functions?.names('run').length;
  }

  /** The note for such a nemesis. */
  describeBlindness({ at, nemesis }: PlannedNemesis): string {
    const limits = this.context.functions?.limits ?? [];
    return [
      `nemesis ${nemesis.name} has no function for at=${at?.name}, and injects one fault without it.`,
      ...limits,
    ].join(' ');
  }

  /** Whether the nemesis sweeps the program's own code, and has done so with this many rounds. */
  hasSwept({ at }: PlannedNemesis, rounds: number): boolean {
    return at?.name === AT_OWN_CODE && rounds >= OWN.leastRounds && (this.own.isSwept || !this.sweepsOwn());
  }

  /** @throws AssayError `bad-option` if the nemesis waits for a function that the program does not have */
  requireKnown({ at, nemesis }: PlannedNemesis): void {
    const { functions } = this.context;
    if (at && functions && !isChosenByAssay(at.name) && !isFileOperation(at.name))
      requireFunctions(at.name, functions, `nemesis ${nemesis.name}`);
  }

  /** Undefined if no such entry comes by `untilUs`. */
  async next(planned: PlannedNemesis, random: Random, untilUs: Micros): Promise<PausedEntry | undefined> {
    const { at, nemesis, until, options } = planned;
    const { functions: all, load, leader } = this.context;
    if (!at || !all) return undefined;
    const functions = isAwaitedEvent(until) && options.target === 'leader' ? onlyAt(leader, all) : all;
    const { name, entry } = at;
    this.keepsToOwn ||= name === AT_OWN_CODE;
    if (nemesis.needsThreads && !isCodeSweep(name)) load?.addConflict(this.leaderOrAny(random));
    const entered = await (isCodeSweep(name)
      ? this.anyEntry(functions, random, untilUs, name === AT_OWN_CODE ? 1 : OWN.shareOfDrawn)
      : name === 'rare'
        ? this.rareEntry(functions, random, { entry, untilUs })
        : functions.next({ functions: requireFunctions(name, functions, `nemesis ${nemesis.name}`), entry, untilUs }));
    if (entered && !nemesis.needsThreads) load?.add(OPERATIONS_AT_ENTRY);
    return entered;
  }

  /** The same for a file operation. Clients keep the nodes writing meanwhile. */
  async nextFile(
    { at, after }: PlannedNemesis,
    given: Omit<FileWait, 'clock'>,
    mayComeOnce = false,
  ): Promise<PausedEntry | undefined> {
    const { clock, files, avoided, load } = this.context;
    const { name = ANY_FILE, entry = 1 } = at ?? {};
    const wait = { ...given, clock };
    const isAtStart = name.endsWith(AT_START_SUFFIX);
    const waiting = isAnyFile(name)
      ? this.leastTried.next(wait, {
          isWanted: (operation) => matchesAnyFile(name, operation) && !avoided.hasOperation(operation),
          situation: `${name} ${after}`,
          patienceUs: FILE_PATIENCE_US,
          mayComeOnce: mayComeOnce && isAnyFileOfStep(name),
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
  learnHold({ function: place }: PausedEntry, wentOn: boolean): void {
    for (const lottery of [this.lotteries.busy, this.lotteries.seldom]) lottery.learnHold(place, wentOn);
  }

  private async anyEntry(
    all: FunctionTracer,
    random: Random,
    untilUs: Micros,
    ownShare: number,
  ): Promise<PausedEntry | undefined> {
    const { clock, signal } = this.context;
    while (clock.nowUs() < untilUs && !signal.aborted) {
      const isOwn = this.sweepsOwn() && random.chance(ownShare);
      const entered = await (isOwn ? this.ownEntry(all, random, untilUs) : this.drawnEntry(all, random, untilUs));
      if (entered) return entered;
    }
    return undefined;
  }

  private async ownEntry(all: FunctionTracer, random: Random, endUs: Micros): Promise<PausedEntry | undefined> {
    const { waitUs, lastEntry } = ANY.busy;
    const functions = this.own.due(this.ownPlaces(), new Set(all.names('run')), random);
    const wait = (asked: NodeId, only: Pick<AwaitedFunctions, 'node' | 'entry'>): Promise<PausedEntry | undefined> => {
      const untilUs = Math.min(endUs, this.context.clock.nowUs() + waitUs);
      return this.withRequests(all.next({ functions, untilUs, ...only }), asked, random.chance(CONFLICT_SHARE.own));
    };
    const node = random.chance(OWN_SHARES.leader) ? this.leaderOrAny(random) : random.pick(this.presentNodes());
    const entry = random.chance(OWN_SHARES.laterEntry) ? random.int(2, lastEntry) : 1;
    // A miss at one node says little, because it may only refuse requests.
    const entered = (await wait(node, { node, entry })) ?? (await wait(this.leaderOrAny(random), {}));
    if (entered) this.own.learnHit(entered.function);
    else this.own.learnMiss();
    return entered;
  }

  private async drawnEntry(all: FunctionTracer, random: Random, untilUs: Micros): Promise<PausedEntry | undefined> {
    const { clock, avoided } = this.context;
    const { seldom } = this;
    const way = random.chance((SELDOM_SHARE * seldom.hits) / seldom.waits) ? 'seldom' : 'busy';
    const { places, quietUs, waitUs, lastEntry } = ANY[way];
    const functions = this.lotteries[way].draw(avoided.otherFunctions(all.names('run')), places, random);
    const node = random.chance(ONE_NODE_SHARE) ? random.pick(this.presentNodes()) : undefined;
    const waiting = all.next({
      functions,
      node,
      entry: random.chance(0.5) ? 1 : random.int(1, lastEntry),
      notBeforeUs: clock.nowUs() + quietUs,
      untilUs: Math.min(untilUs, clock.nowUs() + waitUs),
    });
    const entered = await this.withRequests(waiting, node, way === 'busy' && random.chance(CONFLICT_SHARE.drawn));
    this.lotteries[way].learn(functions, entered?.function);
    if (way === 'seldom') seldom.waits++;
    if (way === 'seldom' && entered) seldom.hits++;
    return entered;
  }

  private async rareEntry(
    all: FunctionTracer,
    random: Random,
    wanted: Omit<AwaitedFunctions, 'functions'>,
  ): Promise<PausedEntry | undefined> {
    const { clock, avoided } = this.context;
    const own = this.own.seldomHit(this.ownPlaces(), random);
    const among = avoided.otherFunctions(all.names(random.chance(RUN_BEFORE_SHARE) ? 'run' : 'known'));
    const drawn = this.keepsToOwn && own.length > 0 ? [] : this.lotteries.rare.draw(among, RARE.places, random);
    const functions = drawn.length === 0 || random.chance(OWN.shareOfDrawn) ? [...own, ...drawn] : drawn;
    const entered = await all.next({ ...wanted, functions, notBeforeUs: clock.nowUs() + RARE.quietUs });
    this.lotteries.rare.learn(drawn, entered?.function);
    if (!entered) this.keepsToOwn = false;
    else if (own.includes(entered.function)) this.own.learnHit(entered.function);
    return entered;
  }

  /** Sends requests that may bring a thread. Mostly those of one key are under way, so that it is known which is held. */
  private withRequests<Result>(waiting: Promise<Result>, node: NodeId | undefined, inPairs: boolean): Promise<Result> {
    const { load } = this.context;
    if (!load) return waiting;
    const send = (): void => (inPairs && node !== undefined ? load.addConflict(node) : load.add(1, node));
    send();
    return load.probing(waiting, send);
  }

  private sweepsOwn(): boolean {
    return !this.own.isIdle && this.ownPlaces().length > 0;
  }

  /** Empty if they are too many to take in turn. */
  private ownPlaces(): readonly string[] {
    const places = this.context.functions?.names('own') ?? [];
    return canBeSwept(places) ? this.context.avoided.otherFunctions(places) : [];
  }

  private presentNodes(): NodeId[] {
    const { nodes, absent } = this.context;
    return nodes.filter((node) => !absent?.().includes(node));
  }

  private leaderOrAny(random: Random): NodeId {
    return this.context.leader() ?? random.pick(this.presentNodes());
  }
}

/** A tracer whose waits are all for the node that `node` then gives, if it gives one. */
function onlyAt(node: () => NodeId | undefined, all: FunctionTracer): FunctionTracer {
  return {
    limits: all.limits,
    all: () => all.all(),
    names: (which) => all.names(which),
    observe: (...given) => all.observe(...given),
    watchOnce: (...given) => all.watchOnce(...given),
    next: (wanted) => all.next({ ...wanted, node: node() ?? wanted.node }),
  };
}

/** The functions that `given` names: among those that count, or else in the program's other libraries. */
export function findFunctions(given: string, functions: FunctionTracer): string[] {
  const known = functionsNamed(given, functions.names('known'));
  return known.length > 0 ? known : functionsNamed(given, functions.names('extra'));
}

/** @throws AssayError `bad-option` with the nearest names, if {@link findFunctions} finds none */
export function requireFunctions(given: string, functions: FunctionTracer, owner: string): string[] {
  const found = findFunctions(given, functions);
  if (found.length > 0) return found;
  const all = functions.names('known');
  const wanted = splitFunctionName(given).at(-1) ?? [];
  const endOf = (parts: readonly string[]): string => parts.slice(-wanted.length).join('.').toLowerCase();
  const isLock = (name: string): boolean => parseLockName(name).lock !== undefined;
  const nearest = all
    .filter((name) => isLock(name) === isLock(given))
    .map((name) => ({
      name,
      distance: Math.min(...splitFunctionName(name).map((each) => distance(endOf(each), endOf(wanted)))),
    }))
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
