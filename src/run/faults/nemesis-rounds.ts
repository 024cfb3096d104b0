import { z } from 'zod';
import type { Episode, NemesisContext } from '../../core/contracts/nemesis.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Random } from '../../core/kernel/random.js';
import { type Micros, msFromUs, usFromMs } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';
import { hasTrait } from '../../core/ports/fault-kinds.js';
import { type Fault, nodesMostHitBy, nodesOf, stallsThread } from '../../core/ports/faults.js';
import { isFileOperation } from '../../core/ports/file-operations.js';
import { AT_OWN_CODE, type PausedEntry } from '../../core/ports/functions.js';
import type { ActiveFault, FaultInjector } from '../cluster/fault-injector.js';
import { type CueSource, type CueWaiter, REJOIN_CUE_COUNT } from '../context/trackers/cues.js';
import type { ConflictingOperations } from '../load/conflicting-operations.js';
import { type PlannedNemesis, pausesAtFunctions } from '../plan/plan-nemesis.js';
import type { Cue } from '../plan/round-options.js';
import { drawDurationMs, isAwaitedEvent } from '../plan/round-options.js';
import type { EntryWaiter } from './aim.js';
import type { EventWaiter } from './awaited-events.js';
import type { MajorityFirstHealer } from './majority-first.js';
import { nodesReachingTwins, type TwinClientGate } from './twin-client-gate.js';

interface RoundsContext {
  readonly clock: Clock;
  readonly nodes: readonly NodeId[];
  readonly random: Random;
  readonly leader: () => NodeId | undefined;
  readonly cues: CueWaiter;
  readonly aim: EntryWaiter;
  /** Undefined unless a nemesis holds threads at functions. */
  readonly conflicts?: ConflictingOperations | undefined;
  /** Undefined if Assay does not have the clients. A fault then lasts only for its duration. */
  readonly events?: EventWaiter | undefined;
  readonly leaderless: boolean;
  readonly note: (text: string) => void;
  readonly signal: AbortSignal;
  /** Awaited before each round of an episode that waits for no cue. */
  readonly beforeFault?: (() => Promise<void>) | undefined;
  /** Awaited before a round's faults are healed. */
  readonly beforeHeal?: ((faults: readonly ActiveFault[]) => Promise<void>) | undefined;
  /** Heals the rounds' faults, if the run heals a majority first. */
  readonly majorityFirst?: MajorityFirstHealer | undefined;
  /** Undefined unless guests get traitors, and Assay has the clients. */
  readonly meetings?: TwinClientGate | undefined;
}

/** Shortest gap between two rounds. Without it, rounds with a duration of 0 would keep virtual time from advancing. */
const MIN_PAUSE_MS = 1;

/** Time after which a nemesis that found no target tries again. */
const RETRY_MS = 250;

/** How often a round whose faults move is polled for its next move. */
const MOVES_MS = 20;

/**
 * How long the other nemeses refrain from taking nodes down, so that a nemesis that has never found a target gets one.
 */
const COURTESY_MS = 30_000;

/**
 * Before a round, a nemesis skips a random number of cues, up to this many per node. That is about as many as one
 * election produces, so the round may hit any point of an election.
 */
const SKIPPED_CUES_PER_NODE = 4;

/** The most skips of cues that are few. A burst of disk steps has about three gaps, and no hold or join should be missed. */
const FEW_SKIPS: Partial<Record<Cue, number>> = { between: 3, hold: 0, stall: 0, join: REJOIN_CUE_COUNT - 1 };

/**
 * How many times to draw a round in search of one that the backend can inject. After that, the nemesis counts as having
 * no target.
 */
const MAX_DRAWS = 100;

/**
 * Runs all nemeses of a run concurrently. Each repeats its round: inject faults, hold them for `duration`, heal them,
 * pause for about `interval`. Each draws from its own fork of the run's seed.
 */
export class NemesisRounds {
  /**
   * Nemeses that have not played a round yet because no node was free, each with the time at which it began to wait.
   */
  private readonly starving = new Map<PlannedNemesis, Micros>();
  /**
   * One or two nodes may serve only while no fault is in force. So after a round, the other nemeses share its pause, which
   * ends at this time.
   */
  private sharedPauseUs: Micros = 0;
  /** The nemeses that may still hold a thread. Without one, an episode need not wait for the cue `hold`. */
  private readonly holding = new Set<PlannedNemesis>();

  constructor(
    private readonly context: RoundsContext,
    private readonly injector: FaultInjector,
  ) {}

  /**
   * Runs the nemeses until `untilUs` and heals their last rounds. Then each nemesis that `lasts` begins one more round,
   * which stays in force.
   */
  async run(nemeses: readonly PlannedNemesis[], untilUs: Micros): Promise<void> {
    const sharesPauses = this.context.nodes.length < 3 && nemeses.length > 1;
    for (const planned of nemeses.filter(pausesAtFunctions)) this.holding.add(planned);
    const drawNext = await Promise.all(
      nemeses.map((planned, index) => this.repeatRounds(planned, index, untilUs, sharesPauses)),
    );
    for (const [index, planned] of nemeses.entries()) {
      this.starving.delete(planned);
      if (planned.nemesis.lasts?.(planned.options)) await this.injectLasting(planned, drawNext[index]?.());
    }
  }

  /** @returns a function that draws the nemesis's last round, which is needed if the nemesis `lasts` */
  private async repeatRounds(
    planned: PlannedNemesis,
    index: number,
    givenEndUs: Micros,
    sharesPauses: boolean,
  ): Promise<() => Episode | undefined> {
    const { clock, random, nodes, cues, aim, leader, leaderless, note, signal, beforeFault, meetings } = this.context;
    const { nemesis, at, upgrade, needsOldNode, intervalMs } = planned;
    const options = optionsOf(planned);
    const { cue, order, type, rounds = Number.POSITIVE_INFINITY } = planned;
    const isOfEpisode = planned.episode !== undefined;
    const own = random.fork(`${nemesis.name} ${index}${isOfEpisode ? ` of episode ${planned.episode}` : ''}`);
    const pace = own.fork('pace');
    const waitedBeforeUs = meetings?.waitedUs ?? 0;
    // An episode's time allows for the durations of the rounds, but not for their waits for an event.
    let prolongedUs = 0;
    const untilUs = (): Micros => givenEndUs + prolongedUs + (meetings?.waitedUs ?? 0) - waitedBeforeUs;
    const orUntilEnd = (ms: number) => Math.max(0, Math.min(usFromMs(ms), untilUs() - clock.nowUs()));
    const takesNodes = planned.kinds.some((kind) => hasTrait(kind, 'takes-away'));
    let cued: CueSource | undefined;
    const isAtFile = isFileOperation(at?.name);
    const mayHit = (node: NodeId): boolean =>
      this.injector.mayInterrupt(node, planned.kinds) && (options.target !== 'leader' || node === leader());
    const isSender = (node: NodeId): boolean => options.target !== 'one' || !this.injector.isAway(node, planned.kinds);
    const context = (round: number, isLast: boolean): NemesisContext<Record<string, unknown>> => ({
      options,
      random: own,
      nodes,
      round,
      available: () =>
        nodes.filter(
          (node) =>
            (isAtFile && node === cued?.node && mayHit(node)) ||
            !this.injector.isAway(node, planned.kinds, takesNodes && cue === 'join'),
        ),
      leader,
      leaderless,
      isLast,
      leastMembers: planned.leastMembers,
      graceMsOf: planned.graceMsOf,
      maintenanceActions: planned.maintenanceActions,
      ...this.injector.faulty.known,
      ...(cued?.node !== undefined && { cued: cued.node, ...(type !== undefined && { victim: cued.node }) }),
      ...(upgrade && { upgrade, needsOldNode }),
    });

    aim.requireKnown(planned);
    if (!planned.beginsAtOnce) await sleep(clock, orUntilEnd(intervalMs * (0.25 + 0.5 * pace.float())));
    let waiting = false;
    let played = 0;
    let round = 0;
    const draw = (isLast: boolean): Episode | undefined => {
      for (const end = round + MAX_DRAWS; round < end; round++) {
        const episode = nemesis.next(context(round, isLast));
        if (!episode || isSupported(planned, episode)) return episode;
      }
      return undefined;
    };
    while (played < rounds && clock.nowUs() < untilUs() && !signal.aborted) {
      const isPaused = clock.nowUs() < this.sharedPauseUs || this.context.majorityFirst?.isBusy || meetings?.isOpen;
      if (isPaused || (played > 0 && takesNodes && this.isAnyStarving())) {
        await sleep(clock, orUntilEnd(RETRY_MS));
        continue;
      }
      if (played > 0 && aim.isBlind(planned)) break;
      if (!isOfEpisode && aim.isBlind(planned)) note(aim.describeBlindness(planned));
      if (played > 0 && isOfEpisode && cue === 'hold' && this.holding.size === 0) break;
      let entered: PausedEntry | undefined;
      if (at && !aim.isBlind(planned)) {
        entered = await (isAtFile
          ? aim.nextFile(planned, { mayHit, end: sleep(clock, untilUs() - clock.nowUs()) })
          : aim.next(planned, pace, untilUs()));
        if (!entered && played === 0 && !isOfEpisode) note(aim.describeMiss(planned));
        if (signal.aborted) entered?.release();
        if (!entered || signal.aborted) break;
        cued = entered;
      } else if (cue !== undefined) {
        const mostSkips = FEW_SKIPS[cue] ?? SKIPPED_CUES_PER_NODE * nodes.length;
        cued = await cues.next(cue, pace.int(0, mostSkips), clock, untilUs(), { order, type, isSender });
        if (cued === undefined && played === 0) {
          const awaited = order ? `order=${order}` : type ? `type=${type}` : `cue=${cue}`;
          note(`nemesis ${nemesis.name} waited in vain for ${awaited}`);
          if (type && !isOfEpisode) cues.missedTypes.add(type);
        }
        if (cued === undefined || signal.aborted) break;
      } else if (isOfEpisode && !waiting && !(planned.beginsAtOnce && played === 0)) await beforeFault?.();
      const episode = draw(false);
      if (!episode?.faults.length) entered?.release();
      if (!episode) {
        if (!waiting) note(`nemesis ${nemesis.name} waits: no node is left to inject a fault into`);
        waiting = true;
        if (played === 0 && !this.starving.has(planned)) this.starving.set(planned, clock.nowUs());
        await sleep(clock, orUntilEnd(RETRY_MS));
        continue;
      }
      waiting = false;
      this.starving.delete(planned);
      round++;
      played++;
      const holdUs = orUntilEnd(faultDurationMsOf(planned, episode, pace));
      const isHold = episode.faults[0] !== undefined && stallsThread(episode.faults[0]);
      const race =
        entered && isHold
          ? this.context.conflicts?.race(entered, holdUs, isOfEpisode ? undefined : untilUs(), at?.name === AT_OWN_CODE)
          : undefined;
      const beganUs = clock.nowUs();
      const node = entered?.node ?? episode.faults.flatMap(nodesMostHitBy)[0];
      const hold = this.holdUntilEvent(planned, node, holdUs, isOfEpisode ? undefined : untilUs());
      await this.playRound(planned, episode, holdUs, hold, race?.entered ?? entered);
      if (hold && isOfEpisode) prolongedUs += Math.max(0, clock.nowUs() - beganUs - holdUs);
      if (race) aim.learnHold(race.entered, race.wentOn());
      const goesOn = !race || (await race.end());
      if (isOfEpisode && (played === rounds || !goesOn || aim.hasSwept(planned, played))) break;
      const pauseMs = Math.max(MIN_PAUSE_MS, intervalMs * (0.5 + pace.float()));
      const isShared = sharesPauses && !isOfEpisode;
      if (isShared) this.sharedPauseUs = clock.nowUs() + usFromMs(pauseMs);
      // Those that have waited go first.
      await sleep(clock, orUntilEnd(pauseMs + (isShared ? RETRY_MS : 0)));
    }
    if (this.holding.delete(planned) && this.holding.size === 0 && isOfEpisode) cues.cancel('hold');
    return () => draw(true);
  }

  /** What keeps the faults of a round with `until=deposed` or `until=timeout` in force. Undefined for other rounds. */
  holdUntilEvent(
    { until }: PlannedNemesis,
    node: NodeId | undefined,
    durationUs: Micros,
    endUs = Number.POSITIVE_INFINITY,
  ): (() => Promise<void>) | undefined {
    const { events } = this.context;
    return events && isAwaitedEvent(until) ? () => events.hold(until, { node, durationUs, endUs }) : undefined;
  }

  /**
   * Whether some nemesis still waits for its first target, so that the others must hold back. With many nemeses and few
   * nodes, some would otherwise never inject a fault, and the run would have too little evidence.
   */
  private isAnyStarving(): boolean {
    const sinceUs = this.context.clock.nowUs() - usFromMs(COURTESY_MS);
    return [...this.starving.values()].some((beganUs) => beganUs > sinceUs);
  }

  private async injectLasting(planned: PlannedNemesis, episode: Episode | undefined): Promise<void> {
    if (!episode || this.context.signal.aborted) return;
    for (const fault of episode.faults) {
      requireDeclared(planned, fault);
      await this.injector.injectLasting(planned.nemesis.name, fault);
    }
  }

  /** Injects the faults, and heals them after `holdUs`, or when `hold` has resolved. The first begins at `entered`. */
  async playRound(
    planned: PlannedNemesis,
    episode: Episode,
    holdUs: Micros,
    hold?: () => Promise<void>,
    entered?: PausedEntry,
  ): Promise<void> {
    if (episode.oneByOne) return this.playOneByOne(planned, episode.faults, holdUs, hold, entered);
    const { majorityFirst, beforeHeal, meetings } = this.context;
    const injected: ActiveFault[] = [];
    majorityFirst?.beginRound(planned);
    try {
      // A thread that waits at a function cannot wait for a meeting.
      const meets = meetings?.areUseful && episode.meeting && !entered;
      if (meets) await this.injectAfterMeeting(planned, episode, injected, meetings);
      for (const fault of meets ? [] : episode.faults) {
        requireDeclared(planned, fault);
        // While the round's cut was probed, another nemesis may have removed the node. A second heal would wipe a voter.
        const followsCut = injected.length > 0 && injected.every((each) => 'links' in each.fault);
        if (followsCut && fault.kind === 'remove-member' && this.injector.isBlocked(fault)) continue;
        const injection = this.injector.inject(
          planned.nemesis.name,
          fault,
          fault === episode.faults[0] ? entered : undefined,
        );
        if (hasTrait(fault.kind, 'needs-leader')) await this.healWhileWaiting(injection, injected, holdUs);
        injected.push(await injection);
        if (stallsThread(fault)) this.context.cues.stalled(entered?.node ?? nodesOf(fault)[0]);
      }
      const lastsUs = meets ? Math.max(holdUs, meetings.leastSideUs) : holdUs;
      if (hold) await hold();
      else if (episode.moves) await this.holdMoving(planned, episode, injected, lastsUs);
      else await this.injector.hold(lastsUs);
      if (beforeHeal) await beforeHeal(injected);
    } finally {
      await (majorityFirst ?? this.injector).healAll(injected);
    }
  }

  /** Plays a round with {@link Episode.oneByOne}. Like an operator, it stops if a node does not come back. */
  private async playOneByOne(
    planned: PlannedNemesis,
    faults: readonly Fault[],
    holdUs: Micros,
    hold?: () => Promise<void>,
    entered?: PausedEntry,
  ): Promise<void> {
    const { clock, signal } = this.context;
    const { injector } = this;
    for (const [index, fault] of faults.entries()) {
      while (injector.isBlocked(fault) && !signal.aborted) await sleep(clock, usFromMs(RETRY_MS));
      const at = index === 0 ? entered : undefined;
      if (index === faults.length - 1) return this.playRound(planned, { faults: [fault] }, holdUs, hold, at);
      requireDeclared(planned, fault);
      const active = await injector.inject(planned.nemesis.name, fault, at);
      await injector.hold(holdUs);
      await injector.heal(active);
      await injector.hold(holdUs);
      if (injector.hasLostNode || signal.aborted) break;
    }
    await hold?.();
  }

  /** Injects the faults of a round that has a {@link Episode.meeting}, and keeps `injected` up to date with the active ones. */
  private async injectAfterMeeting(
    planned: PlannedNemesis,
    { meeting = [], faults }: Episode,
    injected: ActiveFault[],
    meetings: TwinClientGate,
  ): Promise<void> {
    const replace = async (before: readonly Fault[], now: readonly Fault[]): Promise<void> => {
      const sinceUs = this.context.clock.nowUs();
      await this.replace(planned, injected, now);
      await meetings.untilConnected(before, now, sinceUs);
    };
    const end = meetings.begin();
    try {
      await meetings.untilIdle();
      await replace([], meeting);
      await replace(meeting, faults);
    } finally {
      end();
    }
  }

  /** Lets the faults take the place of the `injected` ones, without a gap. */
  private replace(planned: PlannedNemesis, injected: ActiveFault[], faults: readonly Fault[]): Promise<unknown> {
    for (const fault of faults) requireDeclared(planned, fault);
    const former = injected.splice(0);
    return Promise.all([
      ...faults.map(async (fault) => injected.push(await this.injector.inject(planned.nemesis.name, fault))),
      this.injector.healAll(former),
    ]);
  }

  /** Holds the faults of a round that {@link Episode.moves}, and keeps `injected` up to date with the active ones. */
  private async holdMoving(
    planned: PlannedNemesis,
    episode: Episode,
    injected: ActiveFault[],
    holdUs: Micros,
  ): Promise<void> {
    const { clock, signal, meetings } = this.context;
    const beganUs = clock.nowUs();
    const leastUs = meetings && nodesReachingTwins(episode.faults).size > 0 ? meetings.leastSideUs : 0;
    let dueUs = leastUs;
    for (let heldUs = 0; heldUs < holdUs && !signal.aborted; heldUs = clock.nowUs() - beganUs) {
      const faults = heldUs < dueUs ? [] : (episode.moves?.(msFromUs(heldUs)) ?? []);
      if (faults.length === 0) await this.injector.hold(Math.min(usFromMs(MOVES_MS), holdUs - heldUs));
      else {
        dueUs = heldUs + leastUs;
        await this.replace(planned, injected, faults);
      }
    }
  }

  /**
   * Waits up to `holdUs` for the injection of a fault that needs a leader. If the injection has not finished by then,
   * heals the round's other faults, because they may be why the cluster has no leader.
   */
  private async healWhileWaiting(injection: Promise<unknown>, others: ActiveFault[], holdUs: Micros): Promise<void> {
    if (others.length === 0) return;
    const isDone = injection.then(() => true);
    if (await Promise.race([isDone, this.injector.hold(holdUs).then(() => false)])) return;
    await this.injector.healAll(others.splice(0));
  }
}

/** Draws rounds until one has only faults that the backend can inject. For a nemesis that plays a single round. */
export function drawEpisode(
  planned: PlannedNemesis,
  context: Omit<NemesisContext<Record<string, unknown>>, 'round'>,
): Episode | undefined {
  for (let round = 0; round < MAX_DRAWS; round++) {
    const episode = planned.nemesis.next({ ...context, round });
    if (!episode || isSupported(planned, episode)) return episode;
  }
  return undefined;
}

/** The values of options that aim a fault at one node. */
const AT_ONE_NODE = { target: 'one', shape: 'isolate-one', links: 'one-node' } as const;

/**
 * A fault that waits for a function, a file operation or a type of message hits the node that has come to it, unless its
 * options name other targets.
 */
export function optionsOf({ at, type, options, nemesis }: PlannedNemesis): PlannedNemesis['options'] {
  if (type === undefined) return at && options.target === 'any' ? { ...options, target: 'one' } : options;
  const aimed = Object.entries(AT_ONE_NODE).filter(
    ([name, value]) => options[name] === 'any' && z.safeParse(nemesis.options.shape[name] ?? z.never(), value).success,
  );
  return { ...options, ...Object.fromEntries(aimed) };
}

export function faultDurationMsOf({ durationMs }: PlannedNemesis, episode: Episode, pace: Random): number {
  return finite(episode.holdMs) ?? (durationMs === 'any' ? drawDurationMs(pace) : durationMs);
}

/** Whether the backend can inject all faults of the round. A round is never injected in part. */
function isSupported({ leftOut }: PlannedNemesis, { faults }: Episode): boolean {
  return faults.every((fault) => leftOut.every(({ kind }) => kind !== fault.kind));
}

/** Rejects a fault that `needs()` does not declare, because nobody checked that the backend can inject it. */
function requireDeclared({ nemesis, kinds }: PlannedNemesis, fault: Fault): void {
  if (kinds.includes(fault.kind)) return;
  throw new AssayError(
    'plugin',
    `nemesis ${nemesis.name} asks for the fault ${fault.kind}, which its needs() does not name`,
    `Add '${fault.kind}' to what needs() returns.`,
  );
}

function finite(number: number | undefined): number | undefined {
  return number !== undefined && Number.isFinite(number) ? Math.max(0, number) : undefined;
}
