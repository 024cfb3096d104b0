import type { Cluster, ClusterOutputs, FaultSettings, NodeObservers } from '../../backends/cluster.js';
import type { CheckResult } from '../../core/contracts/checker.js';
import type { FactMessage, LogHeader } from '../../core/contracts/message-log.js';
import type { Answer, ClientContext } from '../../core/contracts/system.js';
import type { AssertionEvent } from '../../core/history/assertions.js';
import type {
  CrashEvent,
  FaultEvent,
  NodeStatus,
  NoteEvent,
  Operation,
  Phase,
  RunEvent,
} from '../../core/history/events.js';
import type { QuiescenceEvent } from '../../core/history/liveness-events.js';
import type { TraceEvent } from '../../core/history/trace.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Optional } from '../../core/kernel/optional.js';
import type { Micros } from '../../core/kernel/units.js';
import type { Fault } from '../../core/ports/faults.js';
import type { RunOptions, RunRecord } from '../../results/store/run-record.js';

/** The moments at which a feature can act, in the order of a run. */
interface Moments extends NodeObservers, Pick<ClusterOutputs, 'onCrash' | 'onSdk'> {
  /** Receives each event of the history, after the checkers. */
  onEvent(event: RunEvent): void;
  /** The same for the trace, which has many times as many events. */
  onTraceEvent(event: TraceEvent): void;
  afterStart(cluster: Cluster): Promise<void>;
  onPhase(phase: Phase): void;
  /** Awaited before the wait for a first leader. */
  beforeLeader(): Promise<void>;
  /** Awaited before the first client is created. */
  beforeClients(): Promise<void>;
  onStatus(status: NodeStatus, node: NodeId): void;
  onNewLeader(): void;
  /** Receives each message that `peerMessages` has read. Only the simulator calls it at the moment of the write. */
  onPeerMessage(message: FactMessage, protocol: LogHeader['protocol']): void;
  onOutcome(operation: Operation, answer: Answer, invokedUs: Micros): void;
  /** Called before an injection, which is recorded only once it is probed. */
  onFaultBegun(id: number, fault: Fault, timeUs: Micros): void;
  /** Called before a heal. */
  onHealBegun(id: number, timeUs: Micros): void;
  /** Called when an injection or a heal has been recorded. */
  onFault(event: FaultEvent): void;
  /** Called when a crash has ended a node's process. */
  onNodeDown(node: NodeId): void;
  /** Called when a node has stopped on purpose, because its disk had stalled. */
  onStallStop(node: NodeId): void;
  onLoadEnd(): void;
  /** Called when the history ends, also after an interruption. */
  onStop(): void;
  /** Receives what still counts after the history has ended. */
  onLateEvent(event: CrashEvent | NoteEvent | AssertionEvent): void;
  /** Receives each event of the last phase, after the liveness checks. */
  onLastPhase(event: QuiescenceEvent): void;
  beforeRemoval(): void;
  afterRemoval(): void;
  onStore(record: RunRecord): void;
}

/** What a run asks its features. */
interface Questions extends Pick<FaultSettings, 'calmFromUs' | 'isChangeHopeless'> {
  clientContext(): Partial<ClientContext<unknown>>;
  /** Operations that were due but never invoked, because every client was busy. */
  droppedOperations(): number;
  /** How long the clients were kept waiting. That does not count towards the time limit. */
  waitedUs(): Micros;
  /** Whether the load may have lasted beyond its time limit. */
  prolongsLoad(): boolean;
  /** Asked after each episode: whether the remaining ones should be left out. */
  endsEpisodes(): boolean;
  whyNoQuiescence(): string | undefined;
  /** The results of the feature's own checks so far. */
  checks(): CheckResult[];
  /** Adds context to the findings, and changes no verdict. */
  explain(checks: CheckResult[]): CheckResult[];
  /** The options that a repeat of the run needs in place of the given ones. */
  playedOptions(): Partial<RunOptions>;
  recordFields(judged: { readonly options: RunOptions; readonly checks: CheckResult[] }): Partial<RunRecord>;
}

type RunHooks = Moments & Questions;

/** The hooks of a run's features. Those of one name are called in the order in which they were added. */
export class Hooks {
  private readonly lists: Record<string, unknown[]> = {};

  add(hooks: Optional<RunHooks>): void {
    for (const [name, hook] of Object.entries(hooks)) if (hook) this.lists[name] = [...(this.lists[name] ?? []), hook];
  }

  named<Name extends keyof RunHooks>(name: Name): readonly RunHooks[Name][] {
    return (this.lists[name] ?? []) as RunHooks[Name][];
  }

  emit<Name extends keyof Moments>(name: Name, ...args: Parameters<Moments[Name]>): void {
    for (const hook of this.named(name)) Reflect.apply(hook, undefined, args);
  }

  /** The answers of the features that have one. */
  ask<Name extends keyof Questions>(
    name: Name,
    ...args: Parameters<Questions[Name]>
  ): NonNullable<ReturnType<Questions[Name]>>[] {
    return this.named(name)
      .map((hook) => Reflect.apply(hook, undefined, args))
      .filter((answer) => answer !== undefined);
  }

  /** A callback that emits while `isOn`. Undefined if nobody listens, so that a backend need not prepare its arguments. */
  listener<Name extends keyof Moments>(
    name: Name,
    isOn = (): boolean => true,
  ): ((...args: Parameters<Moments[Name]>) => void) | undefined {
    return this.lists[name] && ((...args) => void (isOn() && this.emit(name, ...args)));
  }
}
