import type { Anomaly, Checker, CheckResult } from '../../core/contracts/checker.js';
import { claim } from '../../core/contracts/property.js';
import { OF_MULTIRAFT } from '../../core/contracts/property-catalogue.js';
import type { RunEvent } from '../../core/history/events.js';
import type { GroupId, SlotRange } from '../../core/history/multiraft/steps.js';
import type { TraceEvent } from '../../core/history/trace.js';
import { count } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { type Micros, showTime } from '../../core/kernel/units.js';
import { verdictOnTrace } from '../verdict.js';
import { ViolationCollector } from '../violations.js';

const RULES = {
  ServesOwnRanges: 'a group serves a key only after taking over the key range, and before releasing that range',
  TakesOnce: 'a group takes over a range only once per move, and never while already serving that range',
  ReleasedBeforeTaken:
    'a group takes over a range only after the previous owner has released the range in the same move',
  TakenBeforeFinished: 'clients are sent to the new group only after that group has taken over the range',
} as const;
type Rule = keyof typeof RULES;

/** The key ranges that one replica of a group has taken and not yet released. */
interface Replica {
  ranges: readonly SlotRange[];
  lastTaken: number;
}

/**
 * A step of a range move that is legal only after an earlier step of that move on some replica. For example, a take
 * requires a release.
 */
interface Claim {
  readonly rule: Rule;
  readonly move: number;
  readonly node: NodeId;
  readonly timeUs: Micros;
  readonly did: string;
}

/**
 * Checks that at most one group at a time may answer for a key. This holds if each group answers only for its own
 * ranges, and takes a range only after the previous owner has released it. Takes and releases are commands in the
 * groups' logs, so the rules compare log positions, not times: a late answer from a replica that has not yet applied
 * the release is correct.
 *
 * @param inOrder whether the events of all nodes come in the order in which they happened. Otherwise, a release may be read
 *   after the take that depends on it, and the rules about two groups are checked at the end.
 */
export function multiRaftSafety(inOrder: boolean): Checker {
  return new MultiRaftSafety(inOrder);
}

class MultiRaftSafety implements Checker {
  readonly name = 'multiraft-safety';
  readonly reads = 'trace';
  readonly class = 'safety';
  readonly hasViolation = () => this.violations.total > 0;
  private readonly replicas = new Map<string, Replica>();
  private readonly released = new Set<number>();
  private readonly taken = new Set<number>();
  private readonly finished = new Set<number>();
  private readonly splits = new Set<number>();
  /** Claims whose earlier step has not appeared in the trace yet. */
  private claims: Claim[] = [];
  private served = 0;
  private readonly violations = new ViolationCollector<Rule>();

  constructor(private readonly inOrder: boolean) {}

  observe(event: RunEvent): void {
    if (event.kind !== 'trace') return;
    const { node, timeUs } = event;
    switch (event.name) {
      case 'RestoreRanges':
        this.replicas.set(`${node} ${event.group}`, { ranges: event.ranges, lastTaken: 0 });
        break;
      case 'ServeKey': {
        this.served++;
        const { ranges } = this.replica(node, event.group);
        if (ranges.some(({ from, to }) => from <= event.slot && event.slot < to)) break;
        const serves = ranges.map(({ from, to }) => `${from} to ${to - 1}`).join(', ') || 'none';
        this.violate(
          'ServesOwnRanges',
          node,
          timeUs,
          `answered a client for key slot ${event.slot} in group ${event.group}`,
          [`At that moment, ${event.group} served these slots on ${node}: ${serves}.`],
        );
        break;
      }
      case 'ReleaseRange': {
        const replica = this.replica(node, event.group);
        replica.ranges = replica.ranges.flatMap((range) => without(range, event));
        this.released.add(event.move);
        break;
      }
      case 'TakeRange':
        this.take(event);
        break;
      case 'SplitRange':
        this.splits.add(event.version);
        break;
      case 'FinishMove':
        this.finished.add(event.move);
        this.claim({
          rule: 'TakenBeforeFinished',
          move: event.move,
          node,
          timeUs,
          did: `finished range move ${event.move}, although no group had taken over the range`,
        });
        break;
      default:
    }
  }

  private take(event: Extract<TraceEvent, { readonly name: 'TakeRange' }>): void {
    const { node, timeUs, group, move, from, to } = event;
    const replica = this.replica(node, group);
    const range = `key slots ${from} to ${to - 1} to group ${group} (range move ${move})`;
    if (replica.lastTaken >= move || replica.ranges.some((own) => own.from < to && from < own.to)) {
      this.violate(
        'TakesOnce',
        node,
        timeUs,
        `added ${range}, although ${group} had already taken over those slots`,
        [],
      );
    }
    replica.lastTaken = move;
    replica.ranges = [...replica.ranges.flatMap((own) => without(own, event)), { from, to }];
    this.taken.add(move);
    this.claim({
      rule: 'ReleasedBeforeTaken',
      move,
      node,
      timeUs,
      did: `added ${range}, although no group had released those slots in that move`,
    });
  }

  private replica(node: NodeId, group: GroupId): Replica {
    const name = `${node} ${group}`;
    return getOrAdd(this.replicas, name, () => ({ ranges: [], lastTaken: 0 }));
  }

  private claim(claim: Claim): void {
    if (this.isFounded(claim)) return;
    if (this.inOrder) this.refute(claim);
    else this.claims.push(claim);
  }

  private isFounded({ rule, move }: Claim): boolean {
    return (rule === 'TakenBeforeFinished' ? this.taken : this.released).has(move);
  }

  private refute({ rule, node, timeUs, did }: Claim): void {
    this.violate(rule, node, timeUs, did, []);
  }

  private violate(rule: Rule, node: NodeId, timeUs: Micros, did: string, because: readonly string[]): void {
    this.violations.add(
      rule,
      (): Anomaly => ({
        kind: rule,
        title: `${node} ${did}`,
        story: [`At ${showTime(timeUs)}, ${node} ${did}.`, ...because, `${rule}: ${RULES[rule]}.`],
        operations: [],
        nodes: [node],
        fromUs: timeUs,
        toUs: timeUs,
      }),
    );
  }

  conclude(): CheckResult {
    for (const claim of this.claims) if (!this.isFounded(claim)) this.refute(claim);
    this.claims = [];
    const { violations, splits, finished, served } = this;
    const changes = `${count(splits.size, 'split')} and ${count(finished.size, 'move')} of ranges`;
    return verdictOnTrace({
      checker: this.name,
      facts: {
        splits: splits.size,
        moves: finished.size,
        answers: served,
        ...violations.byRule(),
      },
      properties: [claim(OF_MULTIRAFT.ownership, served, 'answer', 'no client was answered')],
      violations,
      ifInvalid: 'A key may have belonged to two groups',
      unknownReasons: [served === 0 && 'The trace has no answer to a client, so no rule was checked.'],
      ifValid:
        splits.size + finished.size === 0
          ? 'Each key belonged to one group at a time. No range was split or moved.'
          : `Each key belonged to one group at a time, through ${changes}.`,
    });
  }
}

/** Subtracts the slots of `gone` from `range`. The result has zero, one or two ranges. */
function without(range: SlotRange, gone: SlotRange): SlotRange[] {
  if (gone.to <= range.from || range.to <= gone.from) return [range];
  return [
    { from: range.from, to: gone.from },
    { from: gone.to, to: range.to },
  ].filter(({ from, to }) => from < to);
}
