// Follows what the statements show of each node's log.
import { compareEpochs, type Epoch, showEpoch } from '../../../core/contracts/quorum-facts.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { lastSlotOf, type Statement, type Statements } from './statement.js';

/** All logs that hold an entry share this object, so that a later message can still tell its epoch. */
export interface KnownEntry {
  epoch?: Epoch | undefined;
  readonly value?: number | undefined;
}

export interface KnownLog {
  entries: Map<number, KnownEntry>;
  /** The node may hold unknown entries up to this slot. */
  reach: number;
  committedUpTo: number;
  committed: Set<number>;
  epoch?: Epoch | undefined;
  leads?: boolean;
}

/** A leader's log in one epoch. */
type Proposals = Map<number, KnownEntry>;

export class KnownLogs {
  private readonly logs = new Map<NodeId, KnownLog>();
  /** By leader and epoch, and by receiver and epoch. */
  private readonly sent = new Map<string, Proposals>();
  private readonly received = new Map<string, Proposals>();
  /** An acknowledgement does not say which of two values for one slot it means. */
  private readonly ambiguous = new Set<KnownEntry>();
  private readonly fromSlots = new Map<string, number | undefined>();
  /** The nodes that record each change of their logs. Their messages add nothing. */
  private readonly traced: ReadonlySet<NodeId>;
  private readonly hasHoles: boolean;

  constructor(private readonly statements: Statements) {
    const changes = statements.all.filter(({ to, isStart, facts }) => !to && !isStart && facts.log);
    this.hasHoles = statements.all.some(({ facts }) => facts.accepted?.slot !== undefined);
    this.traced = new Set(changes.length > 0 ? statements.all.map(({ from }) => from) : []);
  }

  of(node: NodeId): KnownLog {
    const reach = this.statements.sinceUs > 0 ? Infinity : -1;
    return getOrAdd(this.logs, node, () => ({ entries: new Map(), reach, committedUpTo: -1, committed: new Set() }));
  }

  delivered({ from, to = '', facts }: Statement): void {
    const proposals = this.sent.get(keyOf(from, facts.epoch));
    if (!facts.proposed || !proposals || this.traced.has(to)) return;
    this.received.set(keyOf(to, facts.epoch), proposals);
    this.of(to).reach = Math.max(this.of(to).reach, lastSlotOf(facts) ?? -1);
  }

  stated(statement: Statement): void {
    const { from, to, facts, isStart, isTentative } = statement;
    const { epoch, accepted, committed } = facts;
    const log = this.of(from);
    if (to && this.traced.has(from)) return;
    if (isStart) Object.assign(log, { leads: false, epoch: undefined }, facts.log && { committedUpTo: -1 });
    if (epoch !== undefined && !isTentative) {
      const isSame = log.epoch !== undefined && compareEpochs(epoch, log.epoch) === 0;
      log.leads = facts.led ?? (facts.proposed !== undefined || (isSame && log.leads === true));
      log.epoch = epoch;
    }
    if (facts.asked) this.fromSlots.set(keyOf('', epoch), facts.fromSlot);
    if (facts.proposed) this.proposed(log, statement);
    else if (facts.log || facts.entries) this.reported(log, statement);
    if (accepted) this.accepted(log, statement, accepted.slot ?? accepted.upTo);
    if (committed?.upTo !== undefined && this.hasHoles) this.forgetContested(log, committed.upTo);
    if (committed?.upTo !== undefined) log.committedUpTo = Math.max(log.committedUpTo, committed.upTo);
    if (committed?.slot !== undefined) {
      const { slot, value } = committed;
      log.committed.add(slot);
      if (value !== undefined && log.entries.get(slot)?.value !== value) log.entries.set(slot, { value });
    }
  }

  /** A node may have learned that another value than its own was chosen, and a commit of many slots does not say which. */
  private forgetContested(log: KnownLog, upTo: number): void {
    if (upTo <= log.committedUpTo) return;
    for (const [slot, own] of log.entries) {
      if (slot <= log.committedUpTo || slot > upTo || log.committed.has(slot)) continue;
      const isRival = (proposals: Proposals) => (proposals.get(slot) ?? own).value !== own.value;
      if ([...this.sent.values()].some(isRival)) log.entries.set(slot, {});
    }
  }

  private proposed(log: KnownLog, { from, facts }: Statement): void {
    const { isRaft } = this.statements;
    const { slot: first, values = [], after } = facts.proposed ?? {};
    if (first === undefined) return;
    // A leader of Raft goes on with the log that it has.
    const own = getOrAdd(this.sent, keyOf(from, facts.epoch), (): Proposals => new Map(isRaft ? log.entries : []));
    const put = (slot: number, entry: KnownEntry) => {
      own.set(slot, entry);
      log.entries.set(slot, entry);
    };
    if (after !== undefined)
      for (const slot of log.entries.keys()) if (after < slot && slot < first) log.entries.delete(slot);
    for (const [at, value] of values.entries()) {
      const known = own.get(first + at);
      const entry = isRaft ? (known ?? {}) : known?.value === value ? known : { epoch: facts.epoch, value };
      if (known && known !== entry) this.ambiguous.add(entry);
      put(first + at, entry);
    }
    for (const { slot, epoch } of isRaft ? (facts.entries ?? []) : []) {
      put(slot, withEpoch(own.get(slot), epoch));
      // The entries behind one of the leader's own term have that term too.
      for (let next = slot + 1; epoch === facts.epoch && next < first + values.length; next++)
        put(next, withEpoch(own.get(next), epoch));
    }
    log.reach = Math.max(log.reach, first + values.length - 1);
  }

  private reported(log: KnownLog, { to, facts, isStart }: Statement): void {
    const { entries = [], log: whole } = facts;
    const fits = (slot: number, epoch: Epoch) => compareEpochs(log.entries.get(slot)?.epoch ?? -1, epoch) === 0;
    const fromSlot = whole ? whole.upTo + 1 : (this.fromSlots.get(keyOf('', facts.epoch)) ?? Infinity);
    // Another last entry than the known one leaves the rest of the log unknown.
    const isOther = whole && (to ? !entries.every(({ slot, epoch }) => fits(slot, epoch)) : isStart || facts.committed);
    const kept = entries.map(
      ({ slot, epoch }) => [slot, fits(slot, epoch) ? log.entries.get(slot) : { epoch }] as const,
    );
    for (const slot of log.entries.keys()) if (isOther || slot >= fromSlot) log.entries.delete(slot);
    for (const [slot, entry] of kept) log.entries.set(slot, entry as KnownEntry);
    if (Number.isFinite(fromSlot)) log.reach = whole ? whole.upTo : Math.min(log.reach, fromSlot - 1);
  }

  private accepted(log: KnownLog, { from, facts }: Statement, last: number): void {
    const proposals = this.received.get(keyOf(from, facts.epoch)) ?? new Map<number, KnownEntry>();
    const take = (slot: number) => {
      const entry = proposals.get(slot);
      if (entry && !this.ambiguous.has(entry)) log.entries.set(slot, entry);
      else if (!this.statements.isRaft) log.entries.set(slot, { epoch: facts.epoch });
    };
    log.reach = Math.max(log.reach, last);
    if (facts.accepted?.upTo === undefined) take(last);
    else if (log.entries.get(last) !== proposals.get(last) || !proposals.has(last)) {
      // The leader's log may have replaced any entry.
      if (this.statements.isRaft) log.entries.clear();
      for (const slot of proposals.keys()) if (slot <= last) take(slot);
    }
  }
}

function withEpoch(known: KnownEntry | undefined, epoch: Epoch): KnownEntry {
  return known && (known.epoch ?? epoch) === epoch ? Object.assign(known, { epoch }) : { epoch };
}

function keyOf(node: NodeId, epoch: Epoch = 0): string {
  return `${node} ${showEpoch(epoch)}`;
}
