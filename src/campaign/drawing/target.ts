import { areGuests, defaultBackendOf, nodeTraitsOf } from '../../core/contracts/node-traits.js';
import { keepsSize, type System } from '../../core/contracts/system.js';
import { variesOptions } from '../../core/contracts/system-groups.js';
import { type BackendTraits, mostlyWaits } from '../../core/contracts/traits.js';
import type { Workload } from '../../core/contracts/workload.js';
import { nodeIds } from '../../core/kernel/ids.js';
import type { Calibration } from '../../results/store/calibration.js';
import type { RunOptions } from '../../results/store/run-record.js';
import type { ChosenWorkload } from '../../results/store/strategy-states.js';
import { type Catalogue, findSystem, findWorkload, traitsOf } from '../../run/catalogue/catalogue.js';
import { parseOptions } from '../../run/catalogue/parse-options.js';
import { RUN_DEFAULTS, runOptions } from '../../run/plan/defaults.js';
import { isLeaderless, workloadsFor } from '../../run/plan/plan-run.js';
import { guestScale, REAL, type Scale, SERVER_TEMPOS, SIMULATED, serverScale, waitingScale } from './scales.js';

/** What all runs of a hunt have in common. */
export interface Quarry {
  readonly system: string;
  /** Options that the user gave. They are the same in every run. */
  readonly systemOptions: Readonly<Record<string, unknown>>;
  /** Nodes of each cluster. Undefined: each run draws a number. */
  readonly nodes?: number | undefined;
  /** Undefined: each run draws one. */
  readonly workload?: ChosenWorkload | undefined;
  /** Default: the simulator if the system runs there, otherwise Docker. */
  readonly backend?: string | undefined;
  /** Whether each run has many episodes, because its start is costly. Default: false. */
  readonly episodes?: boolean;
  /** False: no checker reads the nodes' traces. Default: true. */
  readonly traces?: boolean | undefined;
  /** Nemeses, kinds of fault and kinds of damage to exclude from all runs. */
  readonly without?: readonly string[] | undefined;
  /** Whether power failures may damage files in every way that POSIX allows. Default: only as Linux's file systems do. */
  readonly posixDisk?: boolean | undefined;
}

/** What a hunt knows of its system and backend, and what it has measured. */
export class Target {
  readonly system: System;
  readonly backend: string;
  readonly traits: BackendTraits;
  readonly workloads: readonly Workload[];
  /** Whether the nodes are guests of the simulator. They are measured before the first draw: see `measureGuests`. */
  readonly hasGuests: boolean;
  /** Whether faults are scaled to the nodes' measured timing. */
  readonly adapts: boolean;
  /** Whether the system's options are drawn. Only an adapter with `varies` declares which are safe on a real machine. */
  readonly isVariable: boolean;
  /** Whether the nodes are built in and simulated, and no checker reads their traces. */
  readonly isBlind: boolean;
  /** Whether a user's specification judges the traces. Its evaluator may be far slower than our checkers. */
  readonly hasOwnSpecification: boolean;
  scale: Scale;
  timing: Calibration | undefined;

  constructor(
    readonly quarry: Quarry,
    readonly catalogue: Catalogue,
  ) {
    const system = findSystem(quarry, catalogue);
    this.system = system;
    this.backend = quarry.backend ?? defaultBackendOf(system, quarry.systemOptions);
    this.traits = traitsOf(this.backend, catalogue);
    const { virtualTime, seesMessages } = this.traits;
    this.hasGuests = areGuests(system, this.traits);
    this.adapts = this.hasGuests || mostlyWaits(this.traits);
    this.scale = this.adapts ? this.scaleFor({}) : virtualTime ? SIMULATED : REAL;
    // A program's options describe what it is and what it claims, and a server's options are safe only as given.
    const { program, image } = nodeTraitsOf(system);
    this.isVariable = variesOptions(system) ?? (virtualTime && !program && !image);
    this.isBlind = seesMessages && !this.adapts && (quarry.traces === false || !this.hasTraceCheckers());
    this.hasOwnSpecification = Boolean(system.hasSpecification && system.ownSteps?.(this.chosenOptions()));
    this.workloads = quarry.workload
      ? [findWorkload(system, quarry.workload.name, catalogue)]
      : workloadsFor(system, catalogue);
  }

  /**
   * Scales all further runs to the nodes' timing. Call it only if {@link adapts} is true.
   *
   * @param given figures that override the measured ones
   */
  adapt(measured: Calibration, given: Calibration = {}): Calibration {
    // A measured election includes the time that clients take to find the new leader.
    const declaredMs = this.electionMs() ?? Number.POSITIVE_INFINITY;
    const isTooLong = (measured.electionMs ?? 0) > declaredMs;
    this.timing = { ...measured, ...(isTooLong && { electionMs: declaredMs }), ...given };
    this.scale = this.scaleFor(this.timing);
    return this.timing;
  }

  /** Scales all further runs to a server's calibration. */
  calibrate(calibration: Calibration): void {
    this.scale = serverScale(calibration);
  }

  /** A run without faults, with the defaults of the system and its main workload. */
  plain(seed: number): RunOptions {
    const { system, systemOptions, workload: chosen, nodes = this.system.defaultNodes } = this.quarry;
    const { name } = this.workloads.find((each) => each.name === RUN_DEFAULTS.workload) ?? this.workloads[0] ?? {};
    const workload = { workload: name ?? RUN_DEFAULTS.workload, workloadOptions: chosen?.options ?? {} };
    return runOptions({ system, systemOptions, nodes, ...workload, backend: this.backend, seed });
  }

  /** The options that the user gave, and defaults for the others. */
  chosenOptions(): Record<string, unknown> {
    return parseOptions(`system ${this.system.name}`, this.system.options, this.quarry.systemOptions);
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
  electionMs(options = this.chosenOptions()): number | undefined {
    return this.system.steadiness?.(options, this.quarry.nodes ?? this.system.defaultNodes)?.electionMs;
  }

  /** The factor by which these options make elections longer than the measured ones. 1 if that is unknown. */
  slowdownWith(systemOptions: RunOptions['systemOptions']): number {
    const parsed = this.hasGuests ? this.system.options.safeParse(systemOptions).data : undefined;
    const [usualMs, ownMs] = parsed ? [this.electionMs(), this.electionMs(parsed)] : [];
    return usualMs && ownMs ? ownMs / usualMs : 1;
  }

  /** Whether a check knows how soon the nodes must converge after a heal. */
  get judgesHeals(): boolean {
    const { steadiness, catchUpMs, electionMs } = this.system;
    return this.traits.virtualTime && (steadiness ?? catchUpMs ?? electionMs) !== undefined;
  }

  get drawsSizes(): boolean {
    return this.quarry.nodes === undefined && (this.isVariable || this.adapts) && !keepsSize(this.system);
  }

  /** The sizes of clusters. One is repeated to make it more likely. */
  sizes(): readonly number[] {
    const { leastNodes = 1, mostNodes = Infinity, defaultNodes } = this.system;
    if (!this.drawsSizes) return [this.quarry.nodes ?? defaultNodes];
    const sizes = leastNodes <= 2 ? this.scale.sizes : this.scale.moreNodes.map((more) => leastNodes + more);
    return sizes.map((size) => Math.min(size, mostNodes));
  }

  private hasTraceCheckers(): boolean {
    if (this.system.traceSpecification) return true;
    const nodes = nodeIds(this.quarry.nodes ?? this.system.defaultNodes);
    const run = { nodes, options: this.chosenOptions(), inOrder: true, steadyClocks: true };
    return this.system.traceCheckers(run).length > 0;
  }

  private scaleFor(timing: Calibration): Scale {
    return this.hasGuests ? guestScale(timing, this.quarry.episodes ? SERVER_TEMPOS : undefined) : waitingScale(timing);
  }
}
