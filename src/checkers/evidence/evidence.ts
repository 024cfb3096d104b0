import type { Checker, CheckResult, DoubtReason } from '../../core/contracts/checker.js';
import { LEADER_WORDS, type NodeWords } from '../../core/contracts/node-words.js';
import type { FaultEvent, RunEvent } from '../../core/history/events.js';
import { ENDED_AS_JOB, START_WARNING } from '../../core/history/events.js';
import { count, enumerated, grouped } from '../../core/kernel/count.js';
import { majority } from '../../core/kernel/ids.js';
import { showTime } from '../../core/kernel/units.js';
import { hasTrait } from '../../core/ports/fault-kinds.js';
import type { Fault, FaultKind } from '../../core/ports/faults.js';
import type { MachineId } from '../../core/ports/programs.js';
import { strikesLeader } from '../common/leader-changes.js';
import { ByzantineEffects } from './byzantine-effects.js';
import { GracefulStopCounter } from './graceful-stops.js';
import { isHealOfUnfiredFault, RunCounts } from './run-counts.js';
import { type ServiceNeeds, SuccessUnderFaults } from './under-faults.js';

export const EVIDENCE_CHECK = 'evidence';

/** A key of its facts: what is wrong with the test, if a longer run would lack evidence too. */
export const NEEDS_MORE_THAN_TIME_FACT = 'longerRunWouldLack';

/** A value of that fact. */
export const CLIENTS_THAT_KEEP_UP = 'clients that keep up with the rate';

/**
 * The nemesis name for a restart by the harness itself. If a node does not come back while other faults are in force,
 * the harness kills it and starts it again without them.
 */
export const HARNESS_RESTART_NEMESIS = 'second start';

/** Speaks for a load whose operations are too few and too long to be counted, such as test commands. */
export interface LoadEvidence {
  observe(event: RunEvent): void;
  unknownReasons(hasNemeses: boolean): string[];
  /** What a longer run would lack too. */
  readonly lastingLack?: string | undefined;
  /** What was done, without a full stop. */
  describe(): string;
  readonly warnings: readonly string[];
}

const ALLOWED_ABSENCE = 'A node did not come back after a fault, which the adapter allows with `mayStayDown`.';

export interface EvidenceOptions {
  /** Replaces the demands on the numbers of operations. */
  readonly load?: LoadEvidence;
  /**
   * The run's nemeses, with the kinds of faults that each may inject. `isStep` marks a step of a scripted scenario:
   * each step must inject a fault.
   */
  readonly nemeses: readonly {
    readonly name: string;
    readonly kinds: readonly FaultKind[];
    readonly isStep?: boolean;
    /** For a nemesis of an episode: it need not inject a fault if another nemesis does. */
    readonly isOptional?: boolean;
  }[];
  /** Whether the run has steps in Raft's words, under which hardly any operation is meant to succeed. Default: false. */
  readonly hasScripts?: boolean;
  /** Whether the run's schedule repeats the faults of episodes, of which a few may not take effect. Default: false. */
  readonly repeatsEpisodes?: boolean;
  /**
   * Kinds of faults that the nemeses would also inject, but that the backend or the system does not support, or that
   * are left out by default (`isSpared`).
   */
  readonly leftOut?: readonly {
    readonly nemesis: string;
    readonly kind: FaultKind;
    readonly reason?: string;
    readonly isSpared?: true;
  }[];
  /** The size of the cluster. If a fault leaves too few nodes to serve, the operations after it are the evidence. */
  readonly nodes?: number;
  /** How many nodes it needs to serve. Default: a majority. */
  readonly quorum?: number | undefined;
  /** Spares a cluster the warnings for what it could not have served. Default: it should serve under any fault. */
  readonly needs?: ServiceNeeds;
  /** Whether a node that does not come back is only a warning. Default: false. */
  readonly mayStayDown?: boolean | undefined;
  /** The machines that are no nodes. Default: none. */
  readonly companions?: readonly MachineId[];
  /** Whether the nemeses should cause at least one leader change, if any of their faults strikes the leader. */
  readonly expectLeaderChange: boolean;
  /** Whether that change is needed even if no fault strikes the leader. Default: false. */
  readonly mustStrikeLeader?: boolean | undefined;
  /** The system's terms for a leader and a leader change. Default: Raft's. */
  readonly words?: NodeWords | undefined;
  /** Operations per second that the clients should invoke. At least 5 % of the resulting total must be acknowledged. */
  readonly ratePerSecond?: number;
  /** Operations that were due but never invoked, because every client was busy. Default: none. */
  readonly dropped?: () => number;
  /** How long the harness has kept the clients waiting. Default: not at all. */
  readonly waitedUs?: () => number;
  /** Number of operations that must be acknowledged during the run. Default: 10. */
  readonly minOk?: number;
}

/** The share of the intended operations that must be acknowledged. With fewer, the cluster was hardly tested. */
const LEAST_SHARE = 0.05;

/**
 * A run gets a warning if at least `least` operations were dropped, and more than `times` times as many as were
 * acknowledged. Those of a time without a quorum do not count.
 */
const MANY_DROPPED = { least: 100, times: 20 } as const;

/** How many operations must succeed while a fault is active. */
export const LEAST_DURING_FAULTS = 10;

/** With episodes, the share of injections that a probe may fail to confirm. */
const MOST_MISSED = 0.1;

/** Whether the run already has enough operations acknowledged under faults, and a leader change if one is expected. */
export function hasEnoughUnderFaults(
  { okDuringFaults, okAfterOutages, leaders }: RunCounts,
  expectLeaderChange: boolean,
): boolean {
  return okDuringFaults + okAfterOutages >= LEAST_DURING_FAULTS && (leaders.changes > 0 || !expectLeaderChange);
}

/**
 * Checks that the run was a real test. The verdict is `unknown` if too few operations succeeded, if a fault did not take
 * effect, or if the faults should have caused a leader change and none was seen. It is never `invalid`.
 */
export function evidenceChecker(options: EvidenceOptions): Checker {
  return new EvidenceChecker(options);
}

class EvidenceChecker implements Checker {
  readonly name = EVIDENCE_CHECK;
  readonly reads = 'history';
  readonly class = 'needs-end';
  private readonly counts: RunCounts;
  private readonly underFaults: SuccessUnderFaults;
  private readonly stops = new GracefulStopCounter();
  private readonly treasons: ByzantineEffects;
  /** For each nemesis that injected any fault: how many of its faults were confirmed by a probe. */
  private readonly confirmedBy = new Map<string, number>();
  private readonly injectedBy = new Map<string, number>();
  private readonly endedJobs: string[] = [];
  private readonly startWarnings: string[] = [];
  private readonly unconfirmed: FaultEvent[] = [];
  /** Whether each confirmed fault has left the nodes, and the links between them, alone. Undefined before the first. */
  private sparesNodes: boolean | undefined;
  private readonly words: NodeWords;
  /** Time span of the load. */
  private load = { fromUs: 0, toUs: 0 };

  constructor(private readonly options: EvidenceOptions) {
    this.counts = new RunCounts(options.nodes, options.quorum);
    this.treasons = new ByzantineEffects(this.counts.traitors.timeline.copied);
    this.underFaults = new SuccessUnderFaults(options.needs, options.dropped);
    this.words = options.words ?? LEADER_WORDS;
  }

  observe(event: RunEvent): void {
    if (event.kind === 'note' && event.text.startsWith(START_WARNING)) this.startWarnings.push(`${event.text}.`);
    if (event.kind === 'note' && event.text.endsWith(ENDED_AS_JOB))
      this.endedJobs.push(event.text.replace(ENDED_AS_JOB, ''));
    if (this.counts.phase === 'load') this.load.toUs = event.timeUs;
    else if (event.kind === 'phase' && event.phase === 'load') this.load = { fromUs: event.timeUs, toUs: event.timeUs };
    this.counts.observe(event);
    this.options.load?.observe(event);
    this.treasons.observe(event);
    this.underFaults.observe(event);
    if (event.kind !== 'fault') return;
    this.stops.observe(event);
    const { phase, probe, nemesis } = event;
    const hasFailed = !probe.confirmed && !probe.accepted && !this.treasons.isExcused(event);
    if (hasFailed && this.options.mayStayDown && bringsNodesBack(event)) {
      if (!this.startWarnings.includes(ALLOWED_ABSENCE)) this.startWarnings.push(ALLOWED_ABSENCE);
    } else if (hasFailed) this.unconfirmed.push(event);
    if (isHealOfUnfiredFault(event)) this.confirmedBy.set(nemesis, (this.confirmedBy.get(nemesis) ?? 1) - 1);
    if (phase === 'heal') return;
    if (nemesis === HARNESS_RESTART_NEMESIS && 'nodes' in event.fault) {
      this.startWarnings.push(
        `${event.fault.nodes.join(', ')} did not come back while other faults were active, and was restarted after they had ended.`,
      );
    }
    if (probe.confirmed) this.sparesNodes = this.sparesNodes !== false && this.isOfCompanions(event.fault);
    this.injectedBy.set(nemesis, (this.injectedBy.get(nemesis) ?? 0) + 1);
    this.confirmedBy.set(nemesis, (this.confirmedBy.get(nemesis) ?? 0) + (probe.confirmed ? 1 : 0));
  }

  conclude(): CheckResult {
    const reasons = this.unknownReasons();
    const { leaders, ok, okDuringFaults, okAfterOutages } = this.counts;
    const { load, nemeses } = this.options;
    const underFaults = [
      `${grouped(okDuringFaults)} of them under faults`,
      ...(okAfterOutages > 0 ? [`${grouped(okAfterOutages)} after an outage`] : []),
    ];
    const enough = [
      ...(load ? [] : [count(ok, 'acknowledged operation'), ...(nemeses.length > 0 ? underFaults : [])]),
      ...(nemeses.length > 0 ? [count(this.confirmedFaults(), 'confirmed fault')] : []),
      ...(leaders.changes > 0 ? [count(leaders.changes, this.words.change)] : []),
      ...(load ? [load.describe()] : []),
    ].join(', ');
    const found = reasons.length > 0 ? `Inconclusive: ${reasons.join('; ')}.` : `Evidence: ${enough}.`;
    const untested = [
      ...(load?.warnings ?? (reasons.length > 0 ? [] : this.hardlyServed())),
      ...(reasons.length === 0 && this.options.expectLeaderChange && this.sparedLeader()
        ? [`Not tested: a ${this.words.change} (no fault struck the ${this.words.leader}).`]
        : []),
      ...this.untested(),
      ...this.ofTraitors(),
      ...this.missed(),
      ...this.stops.warnings,
      ...this.declined()
        .filter((name) => this.injectedBy.has(name) || !this.isOfEpisodes(name))
        .map((name) => `Not tested: ${name} (no node carried it out).`),
      ...(this.sparesNodes
        ? ['The faults affected only auxiliary machines or their links, and no node of the cluster.']
        : []),
      ...this.startWarnings,
    ];
    return {
      checker: this.name,
      verdict: reasons.length > 0 ? 'unknown' : 'valid',
      ...(reasons.length > 0 && { reason: this.reason() }),
      ...(reasons.length === 0 && untested.length > 0 && { caveat: 'warning' }),
      summary: [found, ...untested].join(' '),
      anomalies: [],
      facts: this.facts(),
    };
  }

  private isOfCompanions(fault: Fault): boolean {
    const companions = [...(this.options.companions ?? []), ...this.endedJobs];
    if ('nodes' in fault) return fault.nodes.length > 0 && fault.nodes.every((id) => companions.includes(id));
    const { links } = fault;
    return links.length > 0 && links.every(({ from, to }) => companions.includes(from) || companions.includes(to));
  }

  private reason(): DoubtReason {
    if (this.notBack().length > 0) return 'node-not-back';
    return this.unconfirmed.length > 0 && !this.mayMiss() ? 'probe-failed' : 'thin-evidence';
  }

  /** Whether the failed probes are only a few injections among the many of episodes. Those faults then just do not count. */
  private mayMiss(): boolean {
    const { unconfirmed, options } = this;
    return (
      (options.repeatsEpisodes === true || options.nemeses.some(({ isOptional }) => isOptional)) &&
      unconfirmed.every(({ phase }) => phase === 'inject') &&
      unconfirmed.length <= MOST_MISSED * this.confirmedFaults()
    );
  }

  private missed(): string[] {
    const [first] = this.mayMiss() ? this.unconfirmed : [];
    if (!first) return [];
    const faults = count(this.unconfirmed.length, 'fault');
    return [
      `Assay did not count ${faults} whose effect it could not confirm. The first was the ${first.fault.kind} at ${showTime(first.timeUs)}.`,
    ];
  }

  /**
   * Why the traitors give no evidence, if the run cannot do without theirs. Among episodes it can, once any other
   * nemesis has had an effect.
   */
  private idleTraitors(): string | undefined {
    const idle = this.treasons.idle();
    const hasOthers = [...this.confirmedBy].some(([name, confirmed]) => confirmed > 0 && !idle.has(name));
    return [...idle].find(([name]) => !hasOthers || !this.isOfEpisodes(name))?.[1];
  }

  /** Whether the nemesis plays only in episodes, which the run need not reach. */
  private isOfEpisodes(name: string): boolean {
    const own = this.options.nemeses.filter((nemesis) => nemesis.name === name);
    return own.length > 0 && own.every((nemesis) => nemesis.isOptional);
  }

  private ofTraitors(): string[] {
    const { treasons } = this;
    const [idle] = treasons.hits === 0 && this.idleTraitors() === undefined ? treasons.idle().values() : [];
    return [
      ...(idle ? [`No evidence about traitors: ${idle}.`] : []),
      ...[...treasons.lost].map(
        (node) =>
          `Assay could not confirm a fault or a heal on the traitor ${node}, which does not affect the verdict.`,
      ),
    ];
  }

  /** The heals after which a node did not return to service. */
  private notBack(): FaultEvent[] {
    return this.unconfirmed.filter(bringsNodesBack);
  }

  /** The nemeses with only optional faults that have had no effect, if others have had one. */
  private declined(): string[] {
    const names = this.options.nemeses
      .filter(
        ({ name, kinds }) =>
          !this.confirmedBy.get(name) && kinds.length > 0 && kinds.every((kind) => hasTrait(kind, 'optional')),
      )
      .map(({ name }) => name);
    return this.confirmedFaults() > 0 ? [...new Set(names)] : [];
  }

  /** How many operations the clients were meant to invoke, and how many must succeed. */
  private demand(): { wanted: number; minOk: number; wereBusy: boolean } {
    const { ratePerSecond = 0, waitedUs, dropped } = this.options;
    const wanted = (ratePerSecond * (this.load.toUs - this.load.fromUs - (waitedUs?.() ?? 0))) / 1e6;
    const minOk = Math.max(this.options.minOk ?? 10, Math.floor(LEAST_SHARE * wanted));
    // Ten clients of a chain with one block a second can never reach a share of the usual rate.
    const wereBusy = this.counts.ok >= LEAST_DURING_FAULTS && (dropped?.() ?? 0) > wanted / 2;
    return { wanted, minOk, wereBusy };
  }

  /** Whether the run's only leader was struck by no fault, and so had no reason to go. */
  private sparedLeader(): boolean {
    const { leaders, traitors } = this.counts;
    const { leader, changes } = leaders;
    const { nodes = 3, quorum = majority(nodes) } = this.options;
    if (leader === undefined || changes > 0) return false;
    return !traitors.timeline.spans.some(
      ({ fault, inject }) => inject.probe.confirmed && strikesLeader(fault, leader, quorum),
    );
  }

  /** What is missing, and not by chance. */
  private lastingLack(): string | undefined {
    const { ok, fail, info, leaders } = this.counts;
    const { minOk, wereBusy } = this.demand();
    if (this.options.load) return this.options.load.lastingLack;
    if (ok === 0 && fail + info > 0) return 'a successful operation';
    if (ok < minOk && wereBusy) return CLIENTS_THAT_KEEP_UP;
    return this.options.expectLeaderChange && !leaders.known ? `a reported ${this.words.leader}` : undefined;
  }

  private unknownReasons(): string[] {
    const { expectLeaderChange, mustStrikeLeader, ratePerSecond = 0, load } = this.options;
    const declined = this.declined();
    const nemeses = this.options.nemeses.filter(({ name }) => !declined.includes(name));
    const { wanted, minOk, wereBusy } = this.demand();
    const { ok, okDuringFaults, okAfterOutages, leaders } = this.counts;
    const { words } = this;
    const reasons = load?.unknownReasons(nemeses.length > 0) ?? [];
    if (!load && ok < minOk) {
      const why = `: the clients could not keep up with ${grouped(ratePerSecond)} operations a second. If the system is that slow, pass --rate ${Math.ceil((ratePerSecond * ok) / wanted)} or raise --concurrency`;
      reasons.push(
        `${count(ok, 'operation')} succeeded in the whole run, but at least ${grouped(minOk)} are needed${wereBusy ? why : ''}`,
      );
    }
    const due = nemeses.filter(({ isOptional }) => !isOptional || this.confirmedBy.size === 0);
    const idle = due.filter(({ name }) => !this.confirmedBy.has(name)).map(({ name }) => name);
    if (idle.length > 0) reasons.push(`${[...new Set(idle)].join(', ')} never injected a fault`);
    for (const [name, injected] of this.injectedBy) {
      const steps = nemeses.filter((nemesis) => nemesis.isStep && nemesis.name === name).length;
      if (injected < steps) reasons.push(`${name} ran only ${injected} of its ${steps} steps`);
    }
    const ineffective = (this.mayMiss() ? due : nemeses)
      .filter(({ name }) => this.confirmedBy.get(name) === 0 && !this.treasons.idle().has(name))
      .map(({ name }) => name);
    if (ineffective.length > 0)
      reasons.push(`no fault injected by ${ineffective.join(', ')} was confirmed to take effect`);
    const idleTraitors = this.idleTraitors();
    if (idleTraitors !== undefined) reasons.push(`there is no evidence about traitors: ${idleTraitors}`);
    const [first] = this.mayMiss() ? [] : this.unconfirmed;
    if (first) {
      const others =
        this.unconfirmed.length > 1 ? ` (and ${count(this.unconfirmed.length - 1, 'more confirmation')} failed)` : '';
      const what = first.phase === 'inject' ? 'took effect' : 'was healed';
      reasons.push(
        `Assay could not confirm that the ${first.fault.kind} fault of ${first.nemesis} at ${showTime(first.timeUs)} ${what}: ${first.probe.detail}${others}`,
      );
    }
    if (
      !load &&
      nemeses.length > 0 &&
      this.confirmedFaults() > 0 &&
      okDuringFaults + okAfterOutages < LEAST_DURING_FAULTS
    ) {
      reasons.push(
        `${count(okDuringFaults + okAfterOutages, 'operation')} succeeded while a fault was active${okAfterOutages > 0 ? ' or after an outage' : ''}, but at least ${LEAST_DURING_FAULTS} are needed`,
      );
    }
    if (expectLeaderChange && leaders.changes === 0 && !this.sparedLeader()) {
      const again = leaders.hasTerms ? '' : ', which does not show when the same node is elected again';
      reasons.push(
        leaders.known
          ? `no ${words.change} was seen although the faults should have deposed a ${words.leader} (according to the nodes' status${again})`
          : `no node ever reported a ${words.leader}`,
      );
    } else if (expectLeaderChange && mustStrikeLeader && this.sparedLeader())
      reasons.push(`no ${words.change} was seen, because no fault struck the ${words.leader}`);
    return reasons;
  }

  /**
   * Warnings for a run with enough successes for a verdict, but in which the cluster served far less than it was asked
   * to.
   */
  private hardlyServed(): string[] {
    const { ok } = this.counts;
    const { nodes = 3, hasScripts } = this.options;
    const { servedNobody, droppedWithQuorum } = this.underFaults;
    const dropped = this.options.dropped?.() ?? 0;
    const isSwamped = droppedWithQuorum >= MANY_DROPPED.least && droppedWithQuorum > MANY_DROPPED.times * ok;
    return [
      // Nobody expects one or two nodes to serve under a fault.
      ...(servedNobody && nodes > 2 && !hasScripts
        ? ['No operation succeeded between the start of a fault and the moment when Assay began to heal it.']
        : []),
      ...(isSwamped
        ? [`${count(dropped, 'operation was', 'operations were')} dropped because every client was busy.`]
        : []),
    ];
  }

  /** One warning for each nemesis that could not inject all of its kinds of faults. */
  private untested(): string[] {
    const { leftOut: all = [] } = this.options;
    const byDefault = all.filter(({ isSpared }) => isSpared);
    const spared = byReason(byDefault).map(({ kinds, why }) => `Not tested: ${kinds} (${why}).`);
    const leftOut = all.filter(({ isSpared }) => !isSpared);
    const unsupported = [...new Set(leftOut.map(({ nemesis }) => nemesis))].map((name) => {
      const own = leftOut.filter(({ nemesis }) => nemesis === name);
      const reasons = byReason(own).map(({ kinds, why }) => ` Reason for ${kinds}: ${why}.`);
      return `These faults of ${name} are not supported here, so they were not tested: ${kindsIn(own)}.${reasons.join('')}`;
    });
    return [...unsupported, ...spared];
  }

  private confirmedFaults(): number {
    let sum = 0;
    for (const number of this.confirmedBy.values()) sum += number;
    return sum;
  }

  private facts(): Record<string, number | string> {
    const { ok, okDuringFaults, leaders, faults } = this.counts;
    const facts: Record<string, number | string> = {
      ok,
      okDuringFaults,
      // Build the fact's name from the system's term: "leader change" becomes `leaderChanges`.
      [`${this.words.change.replace(/^guessed /, '').replace(/ (.)/g, (_, first: string) => first.toUpperCase())}s`]:
        leaders.changes,
      failedProbes: this.unconfirmed.length,
      ...this.stops.facts,
    };
    if (this.treasons.hits !== undefined) facts.treasonsThatBit = this.treasons.hits;
    const lack = this.lastingLack();
    if (lack !== undefined) facts[NEEDS_MORE_THAN_TIME_FACT] = lack;
    const notBack = this.notBack();
    if (notBack.length > 0) facts.nodesNotBack = notBack.length;
    for (const [kind, { injected, confirmed }] of faults) facts[kind] = `${confirmed} of ${injected} confirmed`;
    const wanted = new Set(this.options.nemeses.flatMap(({ kinds }) => kinds));
    const never = [...wanted].filter((kind) => !faults.has(kind));
    if (never.length > 0) facts.neverInjected = never.join(', ');
    return facts;
  }
}

type LeftOut = NonNullable<EvidenceOptions['leftOut']>;

function kindsIn(faults: LeftOut): string {
  return enumerated([...new Set(faults.map(({ kind }) => kind))]);
}

/** Groups the faults by their reason, and removes the full stop with which an adapter's reason may end. */
function byReason(faults: LeftOut): { kinds: string; why: string }[] {
  return [...new Set(faults.flatMap(({ reason }) => reason ?? []))].map((why) => ({
    kinds: kindsIn(faults.filter(({ reason }) => reason === why)),
    why: why.replace(/\.$/, ''),
  }));
}

function bringsNodesBack({ phase, fault }: FaultEvent): boolean {
  return phase === 'heal' && 'nodes' in fault && !hasTrait(fault.kind, 'timed-probe');
}
