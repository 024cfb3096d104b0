import type { NemesisScript } from '../../../core/contracts/nemesis.js';
import {
  BY_LOT,
  faultsOfScript,
  nameOfScript,
  parseScripts,
  parseStep,
  type RaftStep,
  type Script,
  SENTENCES,
  type Verb,
} from '../../../core/contracts/raft-steps.js';
import type { System } from '../../../core/contracts/system.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Random } from '../../../core/kernel/random.js';
import { formatDuration, type Micros, usFromMs } from '../../../core/kernel/units.js';
import { sleep } from '../../../core/ports/clock.js';
import type { FaultKind } from '../../../core/ports/faults.js';
import type { CaseResult } from '../../../results/store/cases.js';
import type { PlayedStep } from '../../../results/store/scripts.js';
import { type Actor, REACTION_US } from './actor.js';
import { termsByLot } from './by-lot.js';
import type { PlacesContext } from './decisive-places.js';
import { DecisiveStep } from './decisive-step.js';
import { type OperationsContext, StepOperations } from './operations.js';
import { Processes, type ScriptFaults } from './processes.js';
import { MissingFeature, Stage, type StageContext, Stall, stallOf, WrongDecision } from './stage.js';
import { playStep } from './steps.js';
import { beginDecision, RECOVERIES } from './witnesses.js';

/** How often a script is tried with other roles, beyond once for each of its ways. */
const RETRIES = 4;

/**
 * A way is not repeated if its attempt made the nodes send more entries than this. A server that resends its log on every
 * heartbeat would spend minutes of CPU time on one case.
 */
const MOST_ENTRIES_SENT = 20_000;

/** A cluster that has not recovered after so many times a step's patience is left to the checks of liveness. */
const RECOVERY_PATIENCE = 3;

/** An outage beside a node that is down counts only if enough clients have met it. */
const OUTAGE_UPDATES = 4;

const POLL_US = usFromMs(20);

interface PlayerContext extends StageContext, OperationsContext, PlacesContext, Pick<Actor, 'whyNoRivals'> {
  readonly random: Random;
  readonly recoveryMs: number;
  readonly system: System;
}

/** One try at a script. It is up to date after each step, because a violation may end the run at any time. */
export interface Attempt {
  /** With the times at which they began. */
  readonly steps: PlayedStep[];
  /** The nodes that have played S1, S2 and so on. */
  readonly cast: readonly NodeId[];
  /** When its decisive step began, and the nodes which that step and the witness name. */
  decisive?: { readonly timeUs: Micros; readonly nodes: readonly NodeId[] };
  /** The first witness that has seen a wrong decision. */
  wrongAt?: Verb;
  /** When its reads were answered by another node than their step names. A client may choose for itself. */
  readonly strayReadsUs?: readonly Micros[];
  /** When its last step ended. */
  endedUs?: Micros;
}

/** A script that has begun. It has no outcome if the run has ended before it. */
export interface PlayedScript extends Pick<NemesisScript, 'text' | 'rules' | 'isOptional' | 'variation'> {
  readonly name: string;
  readonly attempts: Attempt[];
  elections: number;
  outcome?: Outcome;
  endedUs?: Micros;
}

type Outcome = Omit<CaseResult, 'name' | 'elections'> & Partial<Pick<Stall, 'recurs'>>;

/** Plays scripts in Raft's words. Each attempt begins with equal logs and one leader, and ends by reading what it wrote. */
export class ScriptPlayer {
  readonly played: PlayedScript[] = [];
  private readonly stage: Stage;
  /** Whether the script has left the cluster stuck. Another attempt could repair that. */
  private isStuck = false;

  constructor(private readonly context: PlayerContext) {
    this.stage = new Stage(context);
  }

  /** @param kinds the faults that the script may use */
  async play(script: NemesisScript, kinds: readonly FaultKind[]): Promise<void> {
    const { text, name: given, damage = [], rules, isOptional } = script;
    const faults = { kinds, damage };
    const { load, signal, clock } = this.context;
    const scripts = text === BY_LOT ? undefined : parseScripts(text);
    const played: PlayedScript = {
      name: given ?? nameOfScript(text),
      text,
      rules,
      isOptional,
      variation: script.variation,
      attempts: [],
      elections: 0,
    };
    const random = this.context.random.fork(String(this.played.push(played)));
    const outcome = await load().reservedFor(() =>
      scripts
        ? this.tryAll(scripts, faults, random)
        : this.attempt(faults, random, (...args) => this.byLot(...args, random)),
    );
    if (!signal.aborted) Object.assign(played, { outcome, endedUs: clock.nowUs() });
  }

  /** The ways take turns, each with other roles. The script is ruled out only if each way needs a missing feature. */
  private async tryAll(all: readonly Script[], faults: ScriptFaults, random: Random): Promise<Outcome> {
    const isPossible = (script: Script): boolean => faultsOfScript(script).every((kind) => faults.kinds.includes(kind));
    const ways = all.filter(isPossible).map((script) => ({ script, isInDoubt: false }));
    const stalls: Outcome[] = [];
    const { wire } = this.context;
    // The messages that wait give the harm more ways to show.
    this.stage.isLossy = false;
    this.isStuck = false;
    for (let way = ways.shift(); way && stalls.length < RETRIES + all.length; way = ways.shift()) {
      const { script } = way;
      const sentBefore = wire.entriesSent;
      // Elections by a failure detector tend to pick the highest id.
      const candidate = script.steps.find(({ verb }) => /^(elect|ask)/.test(verb))?.roles[0];
      const favourite = wire.view.protocol && stalls.length < all.length ? candidate : undefined;
      // The scripts fit other protocols less closely than Raft, so a stall there is seldom bad luck.
      const { recurs = wire.view.protocol && 'likely', ...outcome } = await this.attempt(
        faults,
        random,
        (actor, cast) => this.follow(script, actor, cast),
        favourite,
      );
      const wrong = stalls.find(({ departure }) => departure);
      if (outcome.step === undefined || this.isStuck || this.context.signal.aborted) return wrong ?? outcome;
      // One more wrong decision may show the harm that the first has missed.
      if (wrong && outcome.departure) return wrong;
      stalls.push(outcome);
      const mayPass = recurs === undefined || (recurs === 'likely' && !way.isInDoubt);
      const isCostly = wire.entriesSent - sentBefore > MOST_ENTRIES_SENT;
      if (mayPass && !isCostly) ways.push({ script, isInDoubt: way.isInDoubt || recurs === 'likely' });
      // Once each way has had a turn, those that may pass come first.
      if (stalls.length >= all.length) ways.sort((left, right) => Number(left.isInDoubt) - Number(right.isInDoubt));
      if (stalls.length % Math.max(1, ways.length) === 0 && !wire.view.traits.stepsDownOnReset)
        this.stage.isLossy = !this.stage.isLossy;
    }
    const stalled =
      stalls.find(({ departure }) => departure) ?? stalls.findLast(({ result }) => result === 'not-reached');
    const ruledOut = all.every(isPossible) ? stalls.at(-1) : undefined;
    return stalled ?? ruledOut ?? { result: 'not-reached', reason: 'this cluster cannot have its faults' };
  }

  /** @param favourite the role that gets the follower with the highest id */
  private async attempt(
    faults: ScriptFaults,
    random: Random,
    act: (actor: Actor, cast: NodeId[]) => Promise<Outcome>,
    favourite?: number,
  ): Promise<Outcome> {
    const { stage, context } = this;
    const operations = new StepOperations(context);
    const leader = await this.settle(operations, usFromMs(context.recoveryMs));
    if (leader === undefined)
      return stage.view.ledTerm === 0
        ? { result: 'not-reached', reason: 'Assay has read no message of a leader', noMessages: true }
        : { result: 'not-reached', reason: 'the messages showed no leader whose entries all nodes had acknowledged' };
    const processes = new Processes(stage, faults, context.system);
    const commonIndex = stage.view.of(leader).lastIndex;
    operations.begin();
    const actor: Actor = {
      stage,
      processes,
      operations,
      expected: new Map(),
      whyNoRivals: context.whyNoRivals,
      commonIndex,
      committedIndex: commonIndex,
      decision: beginDecision({ stage, committedIndex: commonIndex }),
      recover: async (without) => {
        if (without && context.quorums.serving >= context.nodes.length)
          throw new MissingFeature('by its quorums, the cluster needs all its nodes');
        await processes.restoreAll(without);
        const withinUs = Math.min(usFromMs(context.recoveryMs), RECOVERY_PATIENCE * context.patienceUs);
        this.isStuck = !(await this.settle(operations, withinUs, without));
        if (this.isStuck) throw new WrongDecision(`within ${formatDuration(withinUs)}, the nodes have not got in step`);
      },
    };
    const [played, before] = [this.played.at(-1) as PlayedScript, stage.view.elections];
    const others = context.nodes.filter((node) => node !== leader);
    const highest = favourite ? others.splice(-1) : [];
    const cast = [leader, ...random.shuffle(others)].toSpliced(favourite ?? 0, 0, ...highest);
    const attempt: Attempt = { steps: [], cast, strayReadsUs: operations.strayReadsUs };
    played.attempts.push(attempt);
    const outcome = await act(actor, cast);
    attempt.endedUs = context.clock.nowUs();
    played.elections += stage.view.elections - before;
    context.wire.recorded = undefined;
    await processes.restoreAll();
    const next = await this.untilInStep(context.patienceUs, undefined, !stage.view.protocol);
    if (next !== undefined) await operations.read(next);
    return outcome;
  }

  private async follow(script: Script, actor: Actor, cast: NodeId[]): Promise<Outcome> {
    const { steps, decisive, harm, skipsStalls } = script;
    if (this.context.wire.hasEpochsPerSlot)
      return outcomeOf(new Stall('each slot has ballots of its own', 'surely'), steps[0] as RaftStep, cast);
    const varied = new DecisiveStep(this.context, this.played.at(-1) as PlayedScript, script, actor, cast);
    const stalls: Outcome[] = [];
    for (const step of [...steps, ...harm]) {
      // A further situation could repair the cluster.
      if (this.isStuck && step.mayStall) break;
      if (step === decisive) {
        actor.decision = beginDecision(actor);
        const nodes = [...step.roles, ...(steps.at(-1)?.roles ?? [])].map((role) => cast[role] as NodeId);
        this.currentAttempt.decisive = { timeUs: this.context.clock.nowUs(), nodes };
      }
      const stall = await varied.around(step, () => this.stallIn(step, actor, cast));
      if (!stall || (step.mayStall && !(stall instanceof WrongDecision))) continue;
      if (!harm.includes(step) || this.isStuck) stalls.push(outcomeOf(stall, step, cast));
      if (!skipsStalls && !(stall instanceof WrongDecision)) break;
    }
    await varied.end();
    // A hunt only looks for harm, and tries each variation once. Elsewhere a pass is evidence of a fix.
    if (varied.missed && !this.played.at(-1)?.isOptional)
      stalls.push(outcomeOf(varied.missed.stall, varied.missed.step, cast));
    const hasPassed = skipsStalls && stalls.length < steps.length;
    return stalls.find(({ departure }) => departure) || (!hasPassed && stalls[0]) || { result: 'passed' };
  }

  private async byLot(actor: Actor, cast: NodeId[], random: Random): Promise<Outcome> {
    const { stage } = actor;
    stage.isLossy = false;
    // Whatever happens here is a step, so that a script of the played steps repeats it.
    if (random.chance(0.15)) await this.stallIn(parseStep(SENTENCES.loseMessages), actor, cast);
    for (const term of termsByLot(actor, cast, random)) {
      for (const text of term) if (await this.stallIn(parseStep(text), actor, cast)) break;
      if (this.context.signal.aborted) break;
      if (stage.isInterrupted) await this.stallIn(parseStep(SENTENCES.endFaults), actor, cast);
    }
    return { result: 'passed' };
  }

  private async stallIn(step: RaftStep, actor: Actor, cast: NodeId[]): Promise<Stall | undefined> {
    const played: PlayedStep = { text: step.text, timeUs: this.context.clock.nowUs() };
    this.currentAttempt.steps.push(played);
    const stall = await stallOf(() => playStep(actor, step, cast));
    if (stall && !this.context.signal.aborted) played.isStalled = true;
    if (stall instanceof WrongDecision && played.isStalled) this.currentAttempt.wrongAt ??= step.verb;
    return stall;
  }

  private get currentAttempt(): Attempt {
    return this.played.at(-1)?.attempts.at(-1) as Attempt;
  }

  /** Commits an entry at all nodes, or at all but one, and resolves with their leader. */
  private async settle(operations: StepOperations, withinUs: Micros, without?: NodeId): Promise<NodeId | undefined> {
    const { clock, load, patienceUs, signal, injector } = this.context;
    const untilUs = clock.nowUs() + withinUs;
    const mayGoOn = () => clock.nowUs() < untilUs && !signal.aborted && !injector.hasLostNode;
    // An earlier update could still add an entry.
    while (load().outstanding > 0 && mayGoOn()) await sleep(clock, POLL_US);
    for (let [pauseUs, isServed] = [POLL_US, true]; mayGoOn(); pauseUs = Math.min(2 * pauseUs, patienceUs / 8)) {
      const count = isServed || without === undefined ? 1 : OUTAGE_UPDATES;
      const isRepeat = pauseUs > POLL_US;
      isServed = await operations.write(this.stage.view.leader, count, isRepeat);
      if (isServed && this.stage.view.ledTerm === 0) return undefined;
      const leader = isServed ? await this.untilInStep(patienceUs / 2, without) : undefined;
      if (leader !== undefined) return leader;
      await sleep(clock, pauseUs);
    }
    return undefined;
  }

  /** Waits for a leader whose whole log all other nodes have acknowledged, or only for one whose term they are in. */
  private async untilInStep(withinUs: Micros, without?: NodeId, needsLog = true): Promise<NodeId | undefined> {
    const { stage, context } = this;
    const inStep = (): NodeId | undefined => {
      const { leader } = stage.view;
      const own = stage.view.of(leader ?? '');
      const follows = (node: NodeId) =>
        stage.view.of(node).term === own.term && (!needsLog || (own.matched.get(node) ?? -1) >= own.lastIndex);
      return context.nodes.every((node) => node === leader || node === without || follows(node)) ? leader : undefined;
    };
    // The messages that have waited may still depose the leader.
    await sleep(context.clock, REACTION_US);
    await stallOf(() => stage.watch({ goal: () => inStep() !== undefined, withinUs }));
    return inStep();
  }
}

function outcomeOf(stall: Stall, step: RaftStep, cast: readonly NodeId[]): Outcome {
  const hasDeparted = stall instanceof WrongDecision && !RECOVERIES.includes(step.verb);
  return {
    result: stall instanceof MissingFeature ? 'ruled-out' : hasDeparted ? 'departed' : 'not-reached',
    step: step.text,
    reason: stall.message.replace(/\bn\d+\b/g, (node) => `S${cast.indexOf(node) + 1}`),
    recurs: stall.recurs,
    ...(stall instanceof WrongDecision && { departure: step.text }),
  };
}
