import { LIVENESS_CHECKS } from '../../checkers/liveness/checks.js';
import { CRASH_RESTART_NEMESIS } from '../../checkers/liveness/health.js';
import { LEFT_BEHIND_RULE } from '../../checkers/liveness/lag-under-load.js';
import { CAS_MISMATCH } from '../../checkers/models/history-words.js';
import { isEachPlaceDistinct } from '../../checkers/nodes/crashes/crashes.js';
import type { Anomaly, CheckResult, OperationRef } from '../../core/contracts/checker.js';
import { LEADER_WORDS, type NodeWords } from '../../core/contracts/node-words.js';
import type { FailureTrigger } from '../../core/contracts/triggers.js';
import { beganUsOf, type CompletionEvent, type ProcessId, type RunEvent } from '../../core/history/events.js';
import { type FaultSpan, Timeline } from '../../core/history/timeline.js';
import { enumerated, grouped } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { type Micros, showTime } from '../../core/kernel/units.js';
import type { DiskLoss } from '../../core/ports/disk-loss.js';
import { hasTrait } from '../../core/ports/fault-kinds.js';
import { type Fault, nodesOf, stallsThread } from '../../core/ports/faults.js';
import { entryPhrase } from '../../core/ports/functions.js';
import { isPlace, placeAt } from '../../core/ports/places.js';
import { StandstillFinder } from '../../results/story/standstill.js';
import { provenAtUs } from '../../results/verdict/findings.js';
import { MAX_TRIGGER_PLACES } from '../../results/verdict/triggers.js';
import { describeFault } from '../../results/words/describe-fault.js';
import { type AnomalyContext, DiskDamage } from './disk-damage.js';
import { LastNodeStatuses } from './last-reports.js';

/** Cycles of transactions. The load soon moves on to other keys, so no much later read shows their order. */
const CYCLE = { kinds: /^G(0|1c|2|-)/, provenWithinUs: 30_000_000 } as const;

/** How many faults a sentence names at most, and the maximum length of each. */
const MOST_NAMED = 3;
const LONGEST_FAULT = 60;
/** The limit on stored changes of the answering node, so that memory does not grow with a run. */
const MOST_CHANGES = 200_000;

/** A node's restart shows only after its fault has ended, so a fault that ended this recently is named too. */
const JUST_BEFORE_US = 3_000_000;

/**
 * Which nodes answered one client process over time. Most clients stay with one node, so only the changes are stored.
 */
interface Answers {
  lastUs: Micros;
  /** `node` answered the operations that began from `fromUs` on. */
  readonly changes: { readonly fromUs: Micros; readonly node: NodeId | undefined }[];
}

/**
 * Adds to each anomaly which nodes answered its operations, what the node at fault had reported, which faults were in
 * force, and what disks had lost.
 */
export class AnomalyAnnotator {
  private readonly timeline = new Timeline();
  /** The faults of the disk on which a node has stopped, so that the heal restarts it. */
  private readonly stopping = new Set<FaultSpan>();
  /** When a killed node has crashed, and so had been started again. The run may end before that heal is recorded. */
  private readonly restartsUs = new Map<FaultSpan, Micros>();
  private readonly answers = new Map<ProcessId, Answers>();
  private readonly disks: DiskDamage;
  private readonly standstills = new StandstillFinder();
  private changes = 0;
  private knownUntilUs: Micros = Number.POSITIVE_INFINITY;
  private readonly reports: LastNodeStatuses;

  constructor(words: NodeWords = LEADER_WORDS, returnsEmpty = false) {
    this.disks = new DiskDamage(this.timeline, returnsEmpty);
    this.reports = new LastNodeStatuses(words);
  }

  observe(event: RunEvent): void {
    this.standstills.observe(event);
    if (event.kind === 'ok') this.answered(event, event.node);
    // Record no node for a refusal or a timeout, because neither can be a wrong answer. A failed compare-and-set can.
    else if (event.kind === 'fail' || event.kind === 'info')
      this.answered(event, event.error === CAS_MISMATCH ? event.node : undefined);
    else if (event.kind === 'status') this.reports.observe(event);
    else if (event.kind === 'note' && event.excuse === 'bad-disk')
      for (const span of this.timeline.faults({ trait: 'fails-io', fromUs: event.timeUs })) this.stopping.add(span);
    else if (event.kind === 'crash') {
      for (const span of this.timeline.faults({ node: event.node, trait: 'kills', fromUs: event.timeUs }))
        if (span.inject.timeUs < event.timeUs) getOrAdd(this.restartsUs, span, () => event.timeUs);
    } else this.timeline.observe(event);
  }

  readonly onDiskLoss = (timeUs: Micros, node: NodeId, losses: readonly DiskLoss[]): void => {
    this.disks.add({ timeUs, node, lost: losses });
  };

  readonly onDiskError = (timeUs: Micros, node: NodeId, path: string): void => {
    this.disks.failedCalls.push({ timeUs, node, path });
  };

  addTo(checks: readonly CheckResult[]): CheckResult[] {
    return checks.map((check) => ({
      ...check,
      anomalies: check.anomalies.map((anomaly) => this.told(anomaly, check.checker)),
    }));
  }

  private told(anomaly: Anomaly, checker: string): Anomaly {
    const answers = this.whoAnswered(anomaly);
    const during = this.faultsDuring(anomaly);
    const scene = this.sceneOf(anomaly);
    const [losses, staleFiles] = [this.disks.describeLoss(scene), this.disks.staleFiles(scene)];
    const faults =
      [during, this.lastHold(anomaly, during), this.disks.describeWipe(scene), losses].filter(Boolean).join(' ') ||
      undefined;
    const reports = anomaly.circumstances?.reports ?? this.whatWasReported(anomaly);
    if (answers === undefined && faults === undefined && reports === undefined) return anomaly;
    const near = this.faultsNear(this.beforeLaterFaults(anomaly, checker), isEachPlaceDistinct(checker));
    const triggers = [...new Set(near.flatMap((span) => triggersIn(span.fault, this.stopping.has(span))))];
    const places = this.placesOf(near, scene);
    const sentences = {
      ...(answers && { answers }),
      ...(reports && { reports }),
      ...(faults && { faults }),
      ...(losses && { losses }),
      ...(staleFiles.length > 0 && { staleFiles }),
      ...(places.length > 0 && { places }),
    };
    return { ...anomaly, circumstances: { ...sentences, ...(triggers.length > 0 && { triggers }) } };
  }

  /** Dates a lack of progress before the faults that hit a cluster which was stuck already. */
  private beforeLaterFaults(anomaly: Anomaly, checker: string): Anomaly {
    const standstill = LIVENESS_CHECKS.includes(checker) ? this.standstills.at(provenAtUs(anomaly)) : undefined;
    return standstill ? { ...anomaly, fromUs: standstill.fromUs, toUs: standstill.faultUs - 1 } : anomaly;
  }

  /** The faults during the anomaly and just before it. If it came in a calm time, those before the calm. */
  private faultsNear({ nodes = [], fromUs, toUs = fromUs }: Anomaly, isCrash: boolean): FaultSpan[] {
    if (fromUs === undefined || toUs === undefined) return [];
    // A node that crashes again and again is restarted each time, but that is not why it crashes.
    const begun = this.timeline
      .faults({ toUs })
      .filter(({ inject }) => !(isCrash && inject.nemesis === CRASH_RESTART_NEMESIS));
    const calmUs = begun.reduce((latestUs, span) => Math.max(latestUs, span.toUs), 0);
    const isHit = ({ fault, toUs: endUs }: FaultSpan) =>
      endUs >= fromUs && 'nodes' in fault && fault.nodes.some((node) => nodes.includes(node));
    const changedUs = (span: FaultSpan) => (span.toUs <= toUs ? span.toUs : span.fromUs);
    return begun
      .filter((span) => span.toUs >= Math.min(fromUs, calmUs) - JUST_BEFORE_US)
      .sort((left, right) => Number(isHit(right)) - Number(isHit(left)) || changedUs(right) - changedUs(left));
  }

  private placesOf(near: readonly FaultSpan[], scene: AnomalyContext): string[] {
    const own = near.flatMap((span) => {
      const { at } = span.inject;
      return [...(at ? [placeAt(at.function)] : []), ...this.disks.placesOf(span, scene)];
    });
    return [...new Set([...this.disks.stalePlaces(scene), ...own])].filter(isPlace).slice(0, MAX_TRIGGER_PLACES);
  }

  private answered({ process, timeUs }: CompletionEvent, node: NodeId | undefined): void {
    if (timeUs > this.knownUntilUs) return;
    const answers = getOrAdd(this.answers, process, () => ({ lastUs: 0, changes: [] }));
    if (answers.changes.at(-1)?.node !== node) {
      answers.changes.push({ fromUs: answers.lastUs, node });
      if (++this.changes >= MOST_CHANGES) this.knownUntilUs = timeUs;
    }
    answers.lastUs = timeUs;
  }

  private nodeOf({ process, invokeUs }: OperationRef): NodeId | undefined {
    const answers = this.answers.get(process);
    if (answers === undefined || invokeUs >= answers.lastUs) return undefined;
    return answers.changes.findLast(({ fromUs }) => fromUs <= invokeUs)?.node;
  }

  /** The status of the node that gave the wrong answer, or that was left behind. */
  private whatWasReported(anomaly: Anomaly): string | undefined {
    const { kind, operations, violating = operations.length - 1, nodes = [], toUs } = anomaly;
    const wrong = operations[violating];
    const node = wrong ? this.nodeOf(wrong) : kind === LEFT_BEHIND_RULE ? nodes[0] : undefined;
    return node === undefined || toUs === undefined ? undefined : this.reports.describe(node, toUs);
  }

  private whoAnswered({ operations, violating = operations.length - 1 }: Anomaly): string | undefined {
    const nodes = operations.map((operation) => this.nodeOf(operation));
    const node = nodes[violating];
    if (node === undefined) return undefined;
    const others = new Set(nodes.filter((each, index) => index !== violating && each !== undefined) as NodeId[]);
    if (others.size === 0) return `The answer came from ${node}.`;
    const rest = `the other ${operations.length === 2 ? 'operation' : 'operations'}`;
    return others.size === 1 && others.has(node)
      ? `The answer came from ${node}, which also answered ${rest}.`
      : `The answer came from ${node}; ${enumerated([...others].sort())} answered ${rest}.`;
  }

  private sceneOf({ kind, nodes = [], operations, fromUs, toUs = fromUs }: Anomaly): AnomalyContext {
    // The order of a cycle's transactions may come from any read, also from a later one at another node.
    const ofCycle = { nodes: [], areAtFault: false, timeUs: (toUs ?? 0) + CYCLE.provenWithinUs };
    if (CYCLE.kinds.test(kind) && this.disks.staleFiles(ofCycle).length > 0) return ofCycle;
    const areAtFault = nodes.length > 0;
    const own = areAtFault ? nodes : operations.flatMap((operation) => this.nodeOf(operation) ?? []);
    return { nodes: own, areAtFault, timeUs: toUs ?? Number.POSITIVE_INFINITY };
  }

  /** A race may show long after its hold. The suspect is the last hold that met one of the operations, or else the last of all. */
  private lastHold({ operations, fromUs, toUs = fromUs }: Anomaly, told = ''): string | undefined {
    const holds = this.timeline
      .faults({ toUs: toUs ?? Infinity })
      .filter((span) => span.inject.at && stallsThread(span.fault));
    const met = holds.findLast((span) => operations.some(({ invokeUs }) => isInForce(span, invokeUs)));
    const hold = met ?? holds.at(-1);
    if (!hold || told.includes(describeSpan(hold))) return undefined;
    return `The last thread pause${met ? ' that overlapped one of the operations' : ''}: ${describeSpan(hold)}.`;
  }

  /** The faults in force when the anomaly showed, and apart from them those that had ended while it came about. */
  private faultsDuring(anomaly: Anomaly): string | undefined {
    const { operations, violating = operations.length - 1, states, nodes = [], fromUs, toUs = fromUs } = anomaly;
    if (fromUs === undefined || toUs === undefined || this.timeline.spans.length === 0) return undefined;
    const shownUs = states?.refused.atUs ?? Math.max(toUs, operations[violating]?.invokeUs ?? 0);
    const begun = this.timeline.faults({ toUs: shownUs });
    if (begun.length === 0) return 'No fault had been injected yet.';
    const spans = begun.map((span) => ({
      ...span,
      toUs: effectEndUs(span),
      healsUs: span.heal ? beganUsOf(span.heal) : (this.restartsUs.get(span) ?? Infinity),
    }));
    const inForce = spans.filter((span) => span.toUs > shownUs && span.healsUs > shownUs);
    const healing = spans.filter((span) => span.toUs > shownUs && span.healsUs <= shownUs);
    const over = spans.filter((span) => span.toUs <= shownUs).sort((left, right) => left.toUs - right.toUs);
    const meanwhile = over.filter((span) => span.toUs >= fromUs);
    const restart = over.findLast(
      ({ fault, toUs: endUs }) =>
        endUs >= fromUs - JUST_BEFORE_US &&
        hasTrait(fault.kind, 'kills') &&
        (nodes.length === 0 || nodesOf(fault).some((node) => nodes.includes(node))),
    );
    const last = inForce.length + healing.length === 0 ? over.slice(-1) : [];
    const ended = [...new Set([...meanwhile, ...(restart ? [restart] : []), ...last])];
    // If there are many faults, prefer power failures, then those that met one of the operations, and then late ones.
    const rank = (span: FaultSpan) =>
      span.fault.kind === 'power' ? -1 : Number(!operations.some(({ invokeUs }) => isInForce(span, invokeUs)));
    const listed = (spans: readonly FaultSpan[]) => {
      const named = spans
        .toSorted((left, right) => rank(left) - rank(right) || right.fromUs - left.fromUs)
        .slice(0, MOST_NAMED);
      const more = spans.length > named.length ? [`and ${grouped(spans.length - named.length)} more`] : [];
      return [...named.sort(byStart).map((span) => describeSpan(span, this.timeline.copied)), ...more].join('; ');
    };
    return [
      inForce.length + healing.length === 0 && 'No fault was active.',
      inForce.length > 0 && `Active ${inForce.length === 1 ? 'fault' : 'faults'}: ${listed(inForce)}.`,
      healing.length > 0 && `Being healed: ${listed(healing)}.`,
      ended.length > 0 && `Ended before: ${listed(ended)}.`,
    ]
      .filter(Boolean)
      .join(' ');
  }
}

/** A transfer is over once it is made, and a fault that strikes once is over when it has hit each of its nodes. */
function effectEndUs({ fault, inject, heal, toUs }: FaultSpan): Micros {
  if (fault.kind === 'transfer-leadership') return inject.timeUs;
  const hits = (hasTrait(fault.kind, 'strikes-once') && heal?.probe.hits) || [];
  return hits.length < ('nodes' in fault ? fault.nodes.length : 1) ? toUs : Math.max(...hits.map((hit) => hit.timeUs));
}

function byStart(left: FaultSpan, right: FaultSpan): number {
  return left.fromUs - right.fromUs;
}

/** The most telling comes first. A kill does nothing but restart, which other faults do too. */
function triggersIn({ kind }: Fault, hasStopped: boolean): FailureTrigger[] {
  if (kind === 'kill') return ['restart', kind];
  return hasTrait(kind, 'restarts') || kind === 'remove-member' || hasStopped ? [kind, 'restart'] : [kind];
}

function isInForce({ fromUs, toUs }: FaultSpan, timeUs: Micros): boolean {
  return fromUs <= timeUs && timeUs <= toUs;
}

/** "cut n1 | n2 n3 (1.200 s to 5.310 s)" */
function describeSpan({ fault, inject: { at }, fromUs, toUs }: FaultSpan, copied?: ReadonlySet<NodeId>): string {
  // What a power failure could have lost tells less than what it did lose.
  const text = fault.kind === 'power' ? fault.nodes.join(' ') : describeFault(fault, copied);
  const what = text.length > LONGEST_FAULT ? `${text.slice(0, LONGEST_FAULT)}…` : text;
  const when = Number.isFinite(toUs) ? `${showTime(fromUs)} to ${showTime(toUs)}` : `from ${showTime(fromUs)}`;
  return `${fault.kind} ${what}${entryPhrase(at)} (${when})`;
}
