import { HARNESS_RESTART_NEMESIS } from '../../checkers/evidence/evidence.js';
import type { Episode } from '../../core/contracts/nemesis.js';
import type { Answer } from '../../core/contracts/system.js';
import type { Operation } from '../../core/history/events.js';
import { onlyReads } from '../../core/history/only-reads.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Random } from '../../core/kernel/random.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';
import { hasTrait } from '../../core/ports/fault-kinds.js';
import { nodesOf } from '../../core/ports/faults.js';
import type { PausedEntry } from '../../core/ports/functions.js';
import { LONGEST_REFUSAL_MS } from '../../core/ports/membership.js';
import type { FaultInjector } from '../cluster/fault-injector.js';
import type { PlannedNemesis } from '../plan/plan-nemesis.js';
import { type EntryWaiter, FILE_WAIT_MS } from './aim.js';
import type { SurvivingLeader } from './audit/successors.js';
import { drawEpisode, faultDurationMsOf, type NemesisRounds, optionsOf } from './nemesis-rounds.js';
import type { ScriptPlayer } from './steps/player.js';

interface ScenarioContext {
  readonly clock: Clock;
  readonly nodes: readonly NodeId[];
  readonly random: Random;
  readonly aim: EntryWaiter;
  /** Undefined unless a step is a script in Raft's words. */
  readonly scripts?: ScriptPlayer | undefined;
  /** The nodes that report that they lead, the one with the highest term first. */
  readonly leaders: () => readonly NodeId[];
  /** The one of these nodes that has reported since this time that it leads, in the highest term. */
  readonly leaderAmong: (nodes: readonly NodeId[], sinceUs: Micros) => NodeId | undefined;
  /** Waits for a leader, and gives it operations. Default: it gets none beside the load. */
  readonly nextLeader?: ((election: SurvivingLeader) => Promise<NodeId | undefined>) | undefined;
  readonly leaderless: boolean;
  /** The longest wait for a cluster to serve. */
  readonly recoveryMs: number;
  readonly startTimeoutMs: number | undefined;
  /** Whether a check is still waiting for the cluster to serve. Giving up before it does would hide a standstill. */
  readonly awaitsVerdict?: () => boolean;
  /** Whether the faults in force leave a quorum that should serve. */
  readonly expectsService?: () => boolean;
  /** How many nodes the cluster needs in order to serve. Undefined unless its adapter says so. */
  readonly quorum?: number | undefined;
  /** Whether the load has no updates now. A leader then stands for a cluster that serves. */
  readonly withholdsUpdates?: () => boolean;
  /** Makes the load continue with fresh keys. */
  readonly renewKeys: () => void;
  /** Whether the run has had the leader change and the operations under faults that it needs. */
  readonly hasEvidence: () => boolean;
  readonly note: (text: string) => void;
  readonly signal: AbortSignal;
  /** A time in which the cluster should manage a few elections. */
  readonly electionsMs: number;
  /** Wraps each wait for operations to succeed, so that a run with a low rate can add some. */
  readonly probing?: ((waiting: Promise<boolean>) => Promise<boolean>) | undefined;
}

const POLL_US = usFromMs(20);

/**
 * How long a scenario waits for a serving cluster to report a single leader, and for a node that another fault holds.
 */
const SETTLE_MS = 10_000;

/** How long a fault with `until=evidence` waits at most for the run to have enough evidence. */
const EVIDENCE_MS = 15_000;

/** How long a step with `after=leader` waits, as a multiple of the time for a few elections. */
const LEADER_PATIENCE = 3;

/** How long nodes stay down for a change of members. A correct system may refuse the change until they are back. */
const CHANGE_MS = LONGEST_REFUSAL_MS + 2000;

/** A step of a scenario whose faults have been injected. */
interface Played {
  /** Whether the step's duration has passed. Healing may take much longer. */
  isReleased: boolean;
  /** For a step with `until=end`: set when it is this step's turn to be healed. */
  mayEnd: boolean;
  readonly waitsForEnd: boolean;
  readonly waitsForFault: boolean;
  readonly changesMembers: boolean;
  readonly kills: boolean;
  /** The nodes that do not run until it is healed. */
  readonly stopped: readonly NodeId[];
  /** For a step with `until=next` or `until=fault`: lets its duration begin. */
  handOver: () => void;
  healed: Promise<void>;
}

/**
 * Plays the nemeses that have the option `after` as steps of scenarios: one round each, in the given order. A step with
 * `after=calm` or `after=rounds` begins a new scenario. Its steps target the same node, unless one of them names another.
 *
 * Steps wait for events, not for the clock, so a slow machine does not change which faults overlap.
 */
export class ScenarioPlayer {
  /** For each answering node: when its latest successful update was invoked. */
  private readonly updatesUs = new Map<NodeId | undefined, Micros>();

  readonly progress = { begun: 0, of: 0 };

  constructor(
    private readonly context: ScenarioContext,
    private readonly injector: FaultInjector,
    private readonly rounds: NemesisRounds,
  ) {}

  onOutcome(operation: Operation, { type, node }: Answer, invokedUs: Micros): void {
    if (type !== 'ok' || onlyReads(operation)) return;
    this.updatesUs.set(node, Math.max(invokedUs, this.updatesUs.get(node) ?? 0));
  }

  /**
   * Resolves when the last fault is healed, however long that takes.
   *
   * @param rounds resolves when the other nemeses have ended
   */
  async run(steps: readonly PlannedNemesis[], rounds: Promise<unknown>): Promise<void> {
    this.progress.of = steps.length;
    const { clock, nodes, random, leaders, leaderless, note, signal } = this.context;
    const episode = steps[0]?.episode;
    const own = episode === undefined ? random : random.fork(`episode ${episode}`);
    const turns = own.fork('victims').shuffle(nodes);
    for (const [number, scenario] of scenariosOf(steps).entries()) {
      if (scenario[0]?.after === 'rounds') await rounds;
      // A scenario with `until=evidence` only exists to add evidence. Skip it if there is enough, or if a lasting fault
      // is in force: a second fault could leave no quorum.
      const isSpare = () => this.context.hasEvidence() || this.injector.inForce().length > 0;
      if (scenario[0]?.until === 'evidence' && isSpare()) continue;
      if (this.injector.hasLostNode) {
        note('a node has not come back, so the remaining scripted scenarios are left out');
        return;
      }
      // An episode begins with a cluster that serves.
      const isServing = number === 0 && episode !== undefined;
      // A script waits for that by itself, with operations of its own.
      const isScript = scenario[0]?.nemesis.raftScript !== undefined;
      if (!isServing && !isScript && !(await this.untilServed())) {
        if (!signal.aborted) note('the cluster serves no update, so the remaining scripted scenarios are left out');
        return;
      }
      if (!isScript) await sleep(clock, usFromMs(scenario[0]?.intervalMs ?? 0));
      if (!leaderless && !isScript) await this.until(() => leaders().length === 1, SETTLE_MS);
      const [wanted = turns[number % turns.length] as NodeId] = leaders();
      const kinds = scenario.flatMap((step) => step.kinds);
      const victim = this.injector.faulty.victimFor(kinds, wanted);
      // A schedule does not record this renewal, and a hunt's runs with episodes or a last resort are made to be shrunk.
      if (number > 0 && episode === undefined && scenario[0]?.until !== 'evidence') this.context.renewKeys();
      await this.play(scenario, victim, own.fork(`sequence ${number}`));
    }
  }

  private async play(scenario: readonly PlannedNemesis[], first: NodeId, random: Random): Promise<void> {
    const { clock, nodes, leaders, note, signal } = this.context;
    const victims = [first, ...random.fork('victims').shuffle(nodes.filter((node) => node !== first))];
    const played: Played[] = [];
    const mayKill = scenario.some(({ kinds }) => kinds.includes('kill'));
    let victim = first;
    try {
      for (const [index, step] of scenario.entries()) {
        const previous = played.at(-1);
        const healed =
          previous && step.after === 'heal' ? this.untilHealed([...played], mayKill ? victim : undefined) : undefined;
        // The end of the scenario awaits the same heals, and throws their errors.
        if (step.at) healed?.catch(() => {});
        else if (healed) await healed;
        if (previous && step.after === 'election') {
          const successor = () => leaders().find((node) => node !== victim);
          await this.until(() => successor() !== undefined || previous.isReleased, this.context.recoveryMs);
          victim = successor() ?? victim;
        }
        if (previous && step.after === 'leader') {
          const leader = await this.untilLed();
          if (leader === undefined) {
            if (!signal.aborted) note('no node without a fault leads, so the rest of a scripted scenario is left out');
            break;
          }
          victim = leader;
        }
        if (step.victim) victim = victims[step.victim - 1] ?? victim;
        this.progress.begun++;
        const script = step.nemesis.raftScript?.(step.options);
        if (script) {
          await this.context.scripts?.play(script, step.kinds);
          continue;
        }
        const entered =
          step.at &&
          (await this.untilFileOperation(step, victim, random.fork(`file ${index}`), healed && { healed, played }));
        if (step.at && !entered) break;
        if (index > 0 && !entered) await sleep(clock, usFromMs(step.intervalMs));
        const episode = await this.draw(step, victim, random.fork(String(index)));
        if (signal.aborted) return;
        if (episode === undefined) {
          note(`nemesis ${step.nemesis.name} found no fault for ${victim}, and is left out of its scripted scenario`);
          continue;
        }
        // The first step may choose another node, as a leadership transfer does. The rest of the scenario follows it.
        if (index === 0) victim = onlyNodeOf(episode) ?? victim;
        const begun = await this.inject(step, episode, victim, played, random.fork(`pace ${index}`), entered);
        if (step.after === 'leader') for (const each of played) each.handOver();
        if (previous?.waitsForFault) previous.handOver();
        played.push(begun);
        // The last leader gets its operations too.
        if (index === scenario.length - 1 && scenario.some(({ until }) => until === 'next')) await this.untilLed();
      }
      await this.untilHealed(played, mayKill ? victim : undefined);
      for (const step of played.toReversed()) {
        step.mayEnd = true;
        await step.healed;
      }
    } finally {
      // Release all steps, so that none waits forever after an error or an interruption.
      for (const step of played) {
        step.mayEnd = true;
        step.handOver();
      }
    }
  }

  /** @param after the steps whose heal comes first. The victim's start is part of that heal, so it need only have begun. */
  private async untilFileOperation(
    step: PlannedNemesis,
    victim: NodeId,
    random: Random,
    after: { readonly healed: Promise<void>; readonly played: readonly Played[] } | undefined,
  ): Promise<PausedEntry | undefined> {
    const { clock, aim, note } = this.context;
    if (after) await this.until(() => after.played.every(({ waitsForEnd, isReleased }) => waitsForEnd || isReleased));
    const wait = {
      end: Promise.resolve(after?.healed).then(() => sleep(clock, usFromMs(FILE_WAIT_MS))),
      mayHit: (node: NodeId) => node === victim && this.injector.mayInterrupt(node, step.kinds),
    };
    // A node that installs a snapshot makes each rename once. A less tried rename may follow the first, or never come.
    const mayComeOnce = random.chance(0.5);
    const entered = await aim.nextFile(step, wait, mayComeOnce);
    if (!entered && step.episode === undefined) note(aim.describeMiss(step));
    return entered;
  }

  /** Waits for a leader among the nodes that are neither cut off nor away. Undefined if none comes. */
  private async untilLed(): Promise<NodeId | undefined> {
    const { clock, nodes, electionsMs, leaderAmong, nextLeader } = this.context;
    const sinceUs = clock.nowUs();
    const candidates = () => this.injector.unharmed(nodes);
    const leader = () => leaderAmong(candidates(), sinceUs);
    const limitMs = LEADER_PATIENCE * electionsMs;
    if (nextLeader) return nextLeader({ candidates, leader, untilUs: sinceUs + usFromMs(limitMs) });
    await this.until(() => leader() !== undefined, limitMs);
    return leader();
  }

  /**
   * Waits until all steps without `until=end` are healed. If that takes too long, the steps with `until=end` are healed
   * early, because even a correct node may be unable to restart under their faults.
   *
   * @param victim the node to restart once more in that case, because its failed start may hang forever
   */
  private async untilHealed(played: readonly Played[], victim: NodeId | undefined): Promise<void> {
    const { recoveryMs, startTimeoutMs = 0, note, signal } = this.context;
    for (const step of played) step.handOver();
    const lasting = played.filter(({ waitsForEnd, mayEnd }) => waitsForEnd && !mayEnd);
    let isHealed = false;
    const watch = async (): Promise<void> => {
      await this.until(() => isHealed || played.every(({ waitsForEnd, isReleased }) => waitsForEnd || isReleased));
      const isChange =
        played.some((step) => step.changesMembers && !step.waitsForEnd) && lasting.every((step) => step.kills);
      if ((await this.until(() => isHealed, isChange ? CHANGE_MS : recoveryMs + startTimeoutMs / 4)) || signal.aborted)
        return;
      const trouble = isChange ? 'a change of members does not finish' : 'a node does not come back';
      note(`${trouble} under the faults with until=end, so these end early`);
      for (const step of lasting) step.mayEnd = true;
      await Promise.all(lasting.map(({ healed }) => healed));
      if (victim === undefined || isHealed || isChange) return;
      await this.injector.heal(await this.injector.inject(HARNESS_RESTART_NEMESIS, { kind: 'kill', nodes: [victim] }));
    };
    const healed = Promise.all(healing(played)).finally(() => {
      isHealed = true;
    });
    await Promise.all([healed, lasting.length > 0 && watch()]);
  }

  private async draw(step: PlannedNemesis, victim: NodeId, random: Random): Promise<Episode | undefined> {
    const { nodes, leaderless } = this.context;
    const { at, upgrade, needsOldNode } = step;
    const options = optionsOf(step);
    const available = () => nodes.filter((node) => (at && node === victim) || !this.injector.isAway(node, step.kinds));
    const aim = { victim, cued: victim, leader: () => victim };
    const context = {
      options,
      random,
      nodes,
      available,
      leaderless,
      leastMembers: step.leastMembers,
      graceMsOf: step.graceMsOf,
      maintenanceActions: step.maintenanceActions,
      ...aim,
      ...this.injector.faulty.known,
      ...(upgrade && { upgrade, needsOldNode }),
    };
    let episode: Episode | undefined;
    await this.until(() => {
      episode = drawEpisode(step, context);
      return episode !== undefined;
    }, SETTLE_MS);
    return episode;
  }

  /**
   * Starts a step, and resolves as soon as its faults are in force. They are healed later, as the step's `until` and
   * duration say.
   */
  private inject(
    step: PlannedNemesis,
    episode: Episode,
    victim: NodeId,
    earlier: readonly Played[],
    pace: Random,
    entered: PausedEntry | undefined,
  ): Promise<Played> {
    const { nodes, quorum = 0, electionsMs } = this.context;
    const previous = earlier.at(-1);
    const evidenceMs = Math.max(EVIDENCE_MS, electionsMs);
    const holdUs = usFromMs(faultDurationMsOf(step, episode, pace));
    const played: Played = {
      isReleased: false,
      mayEnd: false,
      waitsForEnd: step.until === 'end',
      waitsForFault: step.until === 'fault',
      changesMembers: step.kinds.includes('remove-member'),
      kills: step.kinds.every((kind) => hasTrait(kind, 'kills')),
      stopped: episode.faults.flatMap((fault) => (hasTrait(fault.kind, 'stops') ? nodesOf(fault) : [])),
      handOver: () => {},
      healed: Promise.resolve(),
    };
    const down = earlier.flatMap(({ waitsForEnd, mayEnd, stopped }) => (waitsForEnd && !mayEnd ? stopped : []));
    const lacksQuorum = down.length > 0 && nodes.length - new Set([...down, ...played.stopped]).size < quorum;
    const handedOver = new Promise<void>((resolve) => {
      played.handOver = resolve;
    });
    return new Promise((injected, failed) => {
      const hold = async (): Promise<void> => {
        injected(played);
        if (step.until === 'served') await this.untilServed(victim, lacksQuorum);
        if (step.until === 'previous' && !previous?.waitsForEnd)
          await this.until(() => previous?.isReleased !== false || played.mayEnd);
        if (step.until === 'next') await handedOver;
        if (step.until === 'fault') await this.probed(handedOver.then(() => true));
        if (step.until === 'end') await this.until(() => played.mayEnd);
        if (step.until === 'evidence') await this.probed(this.until(this.context.hasEvidence, evidenceMs));
        await (this.rounds.holdUntilEvent(step, victim, holdUs)?.() ?? this.injector.hold(holdUs));
        played.isReleased = true;
      };
      played.healed = this.rounds.playRound(step, episode, holdUs, hold, entered);
      played.healed.catch(failed);
    });
  }

  /**
   * Waits for a successful update that is invoked from now on, at a node other than `without`. An update at
   * `without` counts too once another node leads, because clients may never leave a node that still serves them.
   *
   * @param lacksQuorum whether the step's own fault and those with `until=end` leave too few nodes to end this wait
   */
  private untilServed(without?: NodeId, lacksQuorum = false): Promise<boolean> {
    const { clock, electionsMs, recoveryMs, probing } = this.context;
    const { injector } = this;
    const fromUs = clock.nowUs();
    const isOther = (node: NodeId | undefined) =>
      node === undefined || node !== without || this.context.leaders().some((leader) => leader !== without);
    const isServed = () =>
      this.context.withholdsUpdates?.()
        ? this.context.leaderless || this.context.leaders().some((leader) => leader !== without)
        : [...this.updatesUs].some(([node, invokedUs]) => invokedUs >= fromUs && isOther(node));
    const isJudged = () => this.context.awaitsVerdict?.() === true;
    // During a change of members, the others may have no quorum. The step and the change would wait for each other.
    const isChanging = () =>
      injector.isChangingMembers ||
      (injector.faults.some(({ fault }) => fault.kind === 'remove-member') && !isJudged());
    const isBlocked = () =>
      without !== undefined && clock.nowUs() - fromUs > usFromMs(electionsMs) && (lacksQuorum || isChanging());
    // Faults may rightly keep a cluster from serving. An episode would spend most of its time on waiting for that.
    const isBrief = without !== undefined && probing !== undefined;
    const limitMs = isBrief ? Math.min(recoveryMs, LEADER_PATIENCE * electionsMs) : recoveryMs;
    // But a healthy quorum gets the full time. An early heal would hide its outage, or cut a slow election short.
    const isOutage = () =>
      clock.nowUs() - fromUs < usFromMs(recoveryMs) &&
      [...this.updatesUs.values()].every((invokedUs) => invokedUs < clock.nowUs() - usFromMs(electionsMs)) &&
      this.context.expectsService?.() === true;
    const prolongs = () => isJudged() || isOutage();
    return this.probed(this.until(() => isServed() || isBlocked(), limitMs, prolongs));
  }

  private probed(waiting: Promise<boolean>): Promise<boolean> {
    return this.context.probing?.(waiting) ?? waiting;
  }

  /** Polls until `holds` returns true. Returns false if the run was interrupted, or the time ran out and nothing `prolongs` it. */
  private async until(
    holds: () => boolean,
    limitMs = Number.POSITIVE_INFINITY,
    prolongs = () => false,
  ): Promise<boolean> {
    const { clock, signal } = this.context;
    const fromUs = clock.nowUs();
    while (!holds()) {
      if (signal.aborted || (clock.nowUs() - fromUs >= 1000 * limitMs && !prolongs())) return false;
      await sleep(clock, POLL_US);
    }
    return true;
  }
}

function scenariosOf(steps: readonly PlannedNemesis[]): PlannedNemesis[][] {
  const scenarios: PlannedNemesis[][] = [];
  for (const step of steps) {
    if (step.after === 'calm' || step.after === 'rounds' || scenarios.length === 0) scenarios.push([]);
    scenarios.at(-1)?.push(step);
  }
  return scenarios;
}

/** The heal promises of the steps that do not wait for the end of their scenario. */
function healing(played: readonly Played[]): Promise<void>[] {
  return played.filter(({ waitsForEnd }) => !waitsForEnd).map(({ healed }) => healed);
}

function onlyNodeOf({ faults }: Episode): NodeId | undefined {
  const fault = faults.at(-1);
  return fault && 'nodes' in fault && fault.nodes.length === 1 ? fault.nodes[0] : undefined;
}
