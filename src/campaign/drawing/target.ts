import { declaredElectionMs } from '../../core/contracts/election-time.js';
import { defaultBackendOf, nodeTraitsOf } from '../../core/contracts/node-traits.js';
import { declaredQuorums, type Quorums } from '../../core/contracts/quorums.js';
import { keepsSize, type System, whyAdapterForbidsSize } from '../../core/contracts/system.js';
import { variesOptions } from '../../core/contracts/system-groups.js';
import { toleranceOf } from '../../core/contracts/tolerance.js';
import type { BackendTraits } from '../../core/contracts/traits.js';
import type { Workload } from '../../core/contracts/workload.js';
import { clamp } from '../../core/kernel/bounds.js';
import type { Calibration } from '../../results/store/calibration.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { type Catalogue, findSystem, findWorkload, traitsOf } from '../../run/catalogue/catalogue.js';
import { sharingWith } from '../../run/catalogue/combined/sharing.js';
import { parseOptions } from '../../run/catalogue/parse-options.js';
import {
  type ElectionLimits,
  leastLimitsOf,
  RUN_DEFAULTS,
  runOptions,
  withLeastLimits,
} from '../../run/plan/defaults.js';
import { mostFaultyFor } from '../../run/plan/most-faulty.js';
import { isLeaderless, workloadsFor } from '../../run/plan/plan-run.js';
import type { SearchOptions } from '../loop/search.js';
import { allowsAnyOptions } from './chosen-nemeses.js';
import type { DrawRanges } from './draw-ranges.js';
import { hasFixedPeers } from './fixed-peers.js';

/** A run may draw timeouts for its system that are up to this many times the chosen ones. */
const DRAWN_SLOWDOWN = 2;

/** What all drawn runs have in common. A run draws what is not given, such as its number of nodes. */
export interface GivenOptions extends Omit<SearchOptions, 'seed' | 'calibration'> {
  /** Whether each run has many episodes, because its start is costly. Default: false. */
  readonly episodes?: boolean;
  /** Options that will replace the drawn ones. A run is drawn again if it is impossible with them. Default: none. */
  readonly fixed?: Partial<RunOptions>;
  /** Whether random runs keep the system's `defaultNodes`. Unlike `nodes`, that forbids no other size. Default: false. */
  readonly keepsSize?: boolean;
}

/** The system and the backend that the user has named. */
export interface ResolvedSystem {
  readonly system: System;
  /** The options that the user gave, and defaults for the others. */
  readonly chosenOptions: Record<string, unknown>;
  readonly backend: string;
  readonly traits: BackendTraits;
}

/** @throws AssayError for an unknown name or a bad option */
export function resolveSystem(
  given: Pick<GivenOptions, 'system' | 'systemOptions' | 'backend'>,
  catalogue: Catalogue,
): ResolvedSystem {
  const system = findSystem(given, catalogue);
  const chosenOptions = parseOptions(`system ${system.name}`, system.options, given.systemOptions);
  const backend = given.backend ?? defaultBackendOf(system, given.systemOptions);
  return { system, chosenOptions, backend, traits: traitsOf(backend, catalogue) };
}

/** What a campaign knows of its system and backend, and what it has measured. */
export class TargetSystem implements ResolvedSystem {
  readonly system: System;
  readonly chosenOptions: Record<string, unknown>;
  readonly backend: string;
  readonly traits: BackendTraits;
  readonly workloads: readonly Workload[];
  /** Whether the system's options are drawn. Only an adapter with `varies` declares which are safe on a real machine. */
  readonly isVariable: boolean;
  /** Whether a user's specification judges the traces. Its evaluator may be far slower than our checkers. */
  readonly hasOwnSpecification: boolean;
  /** The start timeout that the user or the adapter gave. Empty if neither did. */
  readonly startLimit: Pick<RunOptions, 'startTimeoutMs'>;
  private readonly leastLimits: ElectionLimits;
  scale: DrawRanges;
  timing: Calibration | undefined;
  /** Whether Assay sees functions of the program. That is assumed until a run shows otherwise. */
  showsFunctions = true;
  /** How many episodes cost as much as a start of the cluster. Undefined until a run has measured that. */
  startCost: number | undefined;
  /** The work of the first episode that has measured a server, without the start. Undefined in a resumed campaign. */
  measuringWork: number | undefined;
  /** Whether a hunt leads the cluster through elections with the conformance suite and with steps by lot. */
  isSteered = false;
  /** The sizes in which the cluster has turned out not to start. */
  readonly unstartedSizes = new Set<number>();
  private groups: (readonly [Workload, ...Workload[]])[] | undefined;
  private areCrashesLimited: boolean | undefined;
  private arePeersFixed: boolean | undefined;

  constructor(
    readonly givenOptions: GivenOptions,
    readonly catalogue: Catalogue,
    { system, chosenOptions, backend, traits }: ResolvedSystem,
    private readonly scaleFor: (timing?: Calibration) => DrawRanges,
  ) {
    this.system = system;
    this.chosenOptions = chosenOptions;
    this.backend = backend;
    this.traits = traits;
    this.leastLimits = leastLimitsOf(system, chosenOptions, givenOptions.nodes ?? system.defaultNodes);
    this.scale = this.withLeastLimits(scaleFor());
    const { startTimeoutMs = withLeastLimits(system.runDefaults, this.leastLimits).startTimeoutMs } = givenOptions;
    this.startLimit = startTimeoutMs ? { startTimeoutMs } : {};
    // A program's options describe what it is and what it claims, and a server's options are safe only as given.
    const { program, image } = nodeTraitsOf(system);
    this.isVariable = variesOptions(system) ?? (traits.virtualTime && !program && !image);
    this.hasOwnSpecification = Boolean(system.hasSpecification && system.ownSteps?.(this.chosenOptions));
    this.workloads = givenOptions.workload
      ? [findWorkload(system, givenOptions.workload.name, catalogue)]
      : workloadsFor(system, catalogue);
  }

  /**
   * Scales all further runs to the nodes' timing.
   *
   * @param given figures that override the measured ones
   */
  adapt(measured: Calibration, given: Calibration = {}): Calibration {
    // A measured election includes the time that clients take to find the new leader.
    const declaredMs = this.electionMs() ?? Number.POSITIVE_INFINITY;
    const isTooLong = (measured.electionMs ?? 0) > declaredMs;
    this.timing = { ...measured, ...(isTooLong && { electionMs: declaredMs }), ...given };
    this.calibrate(this.timing);
    return this.timing;
  }

  /** Scales all further runs to these figures as they are. */
  calibrate(calibration: Calibration): void {
    this.scale = this.withLeastLimits(this.scaleFor(calibration));
  }

  private withLeastLimits(scale: DrawRanges): DrawRanges {
    const { recoveryMs, operationTimeoutMs } = this.leastLimits;
    return {
      ...scale,
      recoveryMs: Math.max(scale.recoveryMs, DRAWN_SLOWDOWN * recoveryMs),
      operationTimeoutsMs: scale.operationTimeoutsMs.map((ms) => Math.max(ms, operationTimeoutMs)),
    };
  }

  /** The pace that a run has measured. Undefined if the nodes never served a client. */
  paceIn({
    calibration = {},
    options,
  }: {
    calibration?: Calibration | undefined;
    options: RunOptions;
  }): Calibration | undefined {
    const { leaderless, ...figures } = calibration;
    if (figures.answerMs === undefined) return undefined;
    // A run without a partition seems to have no leader. That says nothing if the user has ruled partitions out.
    const isCredible = leaderless && allowsAnyOptions('partition', this.givenOptions.nemeses);
    return { ...figures, ...((isCredible || this.declaresNoLeader(options)) && { leaderless: true }) };
  }

  /** A run without faults, with the defaults of the system and its main workload. */
  plain(seed: number): RunOptions {
    const { system, systemOptions, workload: chosen, nodes = this.system.defaultNodes } = this.givenOptions;
    const { name } = this.workloads.find((each) => each.name === RUN_DEFAULTS.workload) ?? this.workloads[0] ?? {};
    const workload = { workload: name ?? RUN_DEFAULTS.workload, workloadOptions: chosen?.options ?? {} };
    // An adapter that asks for more patience knows that its clients need it.
    const { operationTimeoutMs: ownMs = 0 } = withLeastLimits(this.system.runDefaults, this.leastLimits);
    const limits = { operationTimeoutMs: Math.max(RUN_DEFAULTS.operationTimeoutMs, ownMs), ...this.startLimit };
    return runOptions({ system, systemOptions, nodes, ...workload, backend: this.backend, ...limits, seed });
  }

  /** The workloads that share a run with episodes, the main one first. One that cannot share a cluster has its own group. */
  get workloadGroups(): readonly (readonly [Workload, ...Workload[]])[] {
    if (this.groups) return this.groups;
    this.groups = [];
    for (const first of [this.workloadOf(this.plain(0)), ...this.workloads]) {
      const placed = this.groups.flat().map(({ name }) => name);
      const left = this.workloads.filter(({ name }) => name !== first.name && !placed.includes(name));
      if (!placed.includes(first.name)) this.groups.push([first, ...sharingWith(first, left, this.system).slice(1)]);
    }
    return this.groups;
  }

  workloadOf({ workload }: Pick<RunOptions, 'workload'>): Workload {
    return findWorkload(this.system, workload, this.catalogue);
  }

  /** Whether the system or the run's workload is declared leaderless. */
  declaresNoLeader(run: Pick<RunOptions, 'workload'>): boolean {
    return isLeaderless({ system: this.system, workload: this.workloadOf(run) });
  }

  /** Whether that is declared or measured. */
  hasNoLeader(run: Pick<RunOptions, 'workload'>): boolean {
    return this.timing?.leaderless === true || this.declaresNoLeader(run);
  }

  /** The longest election, if the adapter says so. */
  electionMs(options = this.chosenOptions): number | undefined {
    return declaredElectionMs(this.system, options, this.givenOptions.nodes ?? this.system.defaultNodes);
  }

  quorumsOf({ systemOptions, nodes }: Pick<RunOptions, 'systemOptions' | 'nodes'>): Quorums {
    const { system } = this;
    return declaredQuorums(system, parseOptions(`system ${system.name}`, system.options, systemOptions), nodes);
  }

  /** The factor by which these options make elections longer than the measured ones. 1 if that is unknown. */
  slowdownWith(systemOptions: RunOptions['systemOptions']): number {
    const parsed = this.scale.followsOptions ? this.system.options.safeParse(systemOptions).data : undefined;
    const [usualMs, ownMs] = parsed ? [this.electionMs(), this.electionMs(parsed)] : [];
    return usualMs && ownMs ? ownMs / usualMs : 1;
  }

  /** Whether a check knows how soon the nodes must converge after a heal. */
  get judgesHeals(): boolean {
    const { steadiness, catchUpMs, electionMs } = this.system;
    return this.traits.virtualTime && (steadiness ?? catchUpMs ?? electionMs) !== undefined;
  }

  /** The most nodes that may be traitors or crash in the run. Default: a run with the user's options. */
  mostFaulty(run: Pick<RunOptions, 'systemOptions' | 'nodes'> = this.plain(0)): number | undefined {
    const { system, givenOptions } = this;
    const options = parseOptions(`system ${system.name}`, system.options, run.systemOptions);
    return givenOptions.withTraitors ?? mostFaultyFor(system, options, run.nodes);
  }

  /** Whether crashed nodes count against {@link mostFaulty}. */
  get limitsCrashes(): boolean {
    this.areCrashesLimited ??=
      this.mostFaulty() !== undefined && !toleranceOf(this.system, this.chosenOptions, this.plain(0).nodes)?.durable;
    return this.areCrashesLimited;
  }

  get drawsSizes(): boolean {
    const { takesAnySize = this.isVariable } = this.scale;
    // A number of traitors suits only one size.
    return (
      (this.givenOptions.nodes ?? this.givenOptions.withTraitors) === undefined &&
      takesAnySize &&
      !this.givenOptions.keepsSize &&
      !keepsSize(this.system) &&
      !this.hasFixedPeers
    );
  }

  private get hasFixedPeers(): boolean {
    this.arePeersFixed ??= hasFixedPeers(this.system, this.chosenOptions);
    return this.arePeersFixed;
  }

  /** Why no run of the campaign may have so many nodes. Undefined if a run that needs them gets them. */
  whyForbidsSize(nodes: number): string | undefined {
    const { nodes: chosen, withTraitors } = this.givenOptions;
    if (chosen !== undefined) return nodes === chosen ? undefined : `you passed --nodes ${chosen}`;
    if (withTraitors !== undefined && nodes !== this.system.defaultNodes)
      return 'your number of traitors suits one size';
    if (this.unstartedSizes.has(nodes)) return 'the cluster does not start in that size';
    const forbidden = whyAdapterForbidsSize(this.system, nodes);
    if (forbidden || nodes === this.system.defaultNodes || !this.hasFixedPeers) return forbidden;
    return "the adapter's `command` has a fixed list of peers; build it from `nodes`, or set `mostNodes` if others can join";
  }

  /** The sizes of random runs. One is repeated to make it more likely. */
  sizes(): readonly number[] {
    const { leastNodes = 1, defaultNodes } = this.system;
    if (!this.drawsSizes) return [this.givenOptions.nodes ?? defaultNodes];
    const sizes = leastNodes <= 2 ? this.scale.sizes : this.scale.moreNodes.map((more) => leastNodes + more);
    return sizes.map((size) => this.nearestSize(size));
  }

  /**
   * The size nearest to this one that the adapter allows. Only a program gets more nodes than it was to have: a reference
   * has many runs, and draws another schedule instead.
   */
  nearestSize(nodes: number): number {
    const { leastNodes = 1, mostNodes = Infinity, defaultNodes } = this.system;
    const nearest = clamp({ from: this.scale.takesAnySize ? leastNodes : 1, to: mostNodes }, nodes);
    return this.unstartedSizes.has(nearest) ? defaultNodes : nearest;
  }
}
