import type { NodeId } from '../kernel/ids.js';
import { getOrAdd } from '../kernel/maps.js';
import type { Micros } from '../kernel/units.js';
import { type FaultTrait, hasTrait } from '../ports/fault-kinds.js';
import type { Fault, FaultKind } from '../ports/faults.js';
import { originalOf } from '../ports/traitors.js';
import { beganUsOf, type FaultEvent, type RunEvent } from './events.js';

/** A fault from the beginning of its injection to the end of its heal. */
export interface FaultSpan {
  readonly fault: Fault;
  readonly fromUs: Micros;
  /** Infinite until it is healed. */
  toUs: Micros;
  readonly inject: FaultEvent;
  heal?: FaultEvent;
}

/** Selects the faults that were in force at any time from `fromUs` to `toUs`. An absent field selects all. */
interface FaultQuery {
  /** Faults of links are on no node. */
  readonly node?: NodeId;
  readonly kind?: FaultKind;
  readonly trait?: FaultTrait;
  readonly fromUs?: Micros;
  readonly toUs?: Micros;
}

/**
 * Answers which faults were in force when and on which node, and who was a traitor since when. A fault is recorded only
 * after its probe, so an answer about the last moments may still change: ask as late as you can.
 */
export class Timeline {
  /** In the order in which the injections were recorded. */
  readonly spans: FaultSpan[] = [];
  /** The faults that are not healed yet, in the same order. */
  inForce: readonly FaultSpan[] = [];
  /** The nodes that have been traitors of any sort. A heal does not make a node honest again. */
  readonly traitors = new Set<NodeId>();
  /** Those of them that have had a twin or amnesia. The others tell scripted lies. */
  readonly copied = new Set<NodeId>();
  /** When the latest injection or heal was recorded. */
  changedUs: Micros | undefined;
  private readonly byNode = new Map<NodeId, FaultSpan[]>();
  private readonly treasonsUs = new Map<NodeId, Micros>();

  /** Takes each event of the history. For that of a fault, it returns the fault's span. */
  observe(event: RunEvent): FaultSpan | undefined {
    if (event.kind === 'fault') return this.observeFault(event);
    if (event.kind !== 'note') return undefined;
    for (const node of event.traitors ?? []) {
      this.copied.add(node);
      this.addTraitor(node, event.timeUs);
    }
    return undefined;
  }

  faults({ node, kind, trait, fromUs = -Infinity, toUs = Infinity }: FaultQuery): FaultSpan[] {
    return (node === undefined ? this.spans : (this.byNode.get(node) ?? [])).filter(
      (span) =>
        span.toUs >= fromUs &&
        span.fromUs <= toUs &&
        (!kind || span.fault.kind === kind) &&
        (!trait || hasTrait(span.fault.kind, trait)),
    );
  }

  had(query: FaultQuery): boolean {
    return this.faults(query).length > 0;
  }

  /** When the first node became a traitor. Infinite if none has. */
  get firstTraitorUs(): Micros {
    return this.treasonsUs.size === 0 ? Infinity : Math.min(...this.treasonsUs.values());
  }

  /** Whether the node, or the node whose twin this machine is, was a traitor by this time. Default: by now. */
  isTraitor(machine: string, atUs = Infinity): boolean {
    const sinceUs = this.treasonsUs.get(originalOf(machine));
    return sinceUs !== undefined && sinceUs <= atUs;
  }

  /** Like {@link isTraitor}, but only for a twin or amnesia. */
  isCopied(machine: string, atUs = Infinity): boolean {
    return this.copied.has(originalOf(machine)) && this.isTraitor(machine, atUs);
  }

  /** Whether a copied node says this of itself. That stays in the history, but no checker gets it. */
  isHearsay(event: RunEvent): boolean {
    return (event.kind === 'status' || event.kind === 'digest') && this.copied.has(event.node);
  }

  /** Leaves out the logs or files of copied nodes. */
  withoutCopied<Value>(byNode: ReadonlyMap<NodeId, Value>): Map<NodeId, Value> {
    return new Map([...byNode].filter(([node]) => !this.isCopied(node)));
  }

  private observeFault(event: FaultEvent): FaultSpan {
    const isOwn = ({ inject }: FaultSpan) => event.phase === 'heal' && inject.id === event.id;
    const span = this.inForce.find(isOwn) ?? this.open(event);
    this.changedUs = event.timeUs;
    if (event.phase === 'heal') {
      span.heal = event;
      span.toUs = event.timeUs;
      this.inForce = this.inForce.filter((each) => each !== span);
    }
    return span;
  }

  private open(inject: FaultEvent): FaultSpan {
    const { fault } = inject;
    const span = { fault, fromUs: beganUsOf(inject), toUs: Infinity, inject };
    this.spans.push(span);
    this.inForce = [...this.inForce, span];
    for (const node of 'nodes' in fault ? fault.nodes : []) {
      getOrAdd(this.byNode, node, () => []).push(span);
      if (fault.kind === 'byzantine') this.addTraitor(node, span.fromUs);
    }
    return span;
  }

  private addTraitor(node: NodeId, sinceUs: Micros): void {
    this.traitors.add(node);
    this.treasonsUs.set(node, Math.min(sinceUs, this.treasonsUs.get(node) ?? sinceUs));
  }
}
