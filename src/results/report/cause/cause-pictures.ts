// The data of the two pictures of a cause: the logs at each decisive step, and the messages that prove it.
import { showEpoch } from '../../../core/contracts/quorum-facts.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { BrokenRule } from '../../story/cause.js';
import { type KnownLog, KnownLogs } from './known-logs.js';
import { type Proof, proofOf } from './proof.js';
import { lastSlotOf, type Statement, type Statements } from './statement.js';

/** Ballots and zxids need wider columns than terms and indexes. */
const MOST = { panels: 6, indexes: 6, slots: 4 } as const;

/** `none`: the record shows no entry. `unknown`: the node may have one. */
export type Cell = { readonly isCommitted: boolean } & (
  | { readonly kind: 'none' | 'unknown' }
  | { readonly kind: 'entry'; readonly epoch: string | undefined; readonly value: string | undefined }
);

export interface LogRow {
  readonly node: NodeId;
  readonly epoch: string | undefined;
  readonly leads: boolean;
  readonly cells: readonly Cell[];
}

export interface LogPanel {
  /** The logs are those right after it. */
  readonly step: Statement;
  /** The rule that it breaks. */
  readonly breaks: string | undefined;
  readonly rows: readonly LogRow[];
}

export interface CausePictures {
  readonly words: Statements['words'];
  readonly nodes: readonly NodeId[];
  readonly slots: readonly number[];
  readonly panels: readonly LogPanel[];
  readonly sequence: readonly { readonly step: Statement; readonly breaks: string | undefined }[];
}

export function picturesOf(
  statements: Statements,
  nodes: readonly NodeId[],
  rules: readonly BrokenRule[],
): CausePictures | undefined {
  const all = statements.all.filter(({ from, to = from }) => nodes.includes(from) && nodes.includes(to));
  const proof = proofOf(all, rules);
  if (proof.statements.length === 0) return undefined;
  const breaks = (step: Statement) => rules.find((rule) => proof.breaking.get(rule) === step)?.anomaly.kind;
  const moments = logsAfter({ ...statements, all }, nodes, decisiveSteps(proof, statements.sinceUs));
  const slots = slotsToDraw(moments, proof, statements.isRaft);
  const logs = moments.flatMap((each) => each.logs);
  // Letters tell the values of one slot apart.
  const valuesAt = (slot: number) => [...new Set(logs.flatMap(({ entries }) => entries.get(slot)?.value ?? []))];
  const cellOf = ({ entries, reach, committed, committedUpTo }: KnownLog, slot: number): Cell => {
    const { epoch, value } = entries.get(slot) ?? {};
    const isCommitted = slot <= committedUpTo || committed.has(slot);
    if (epoch === undefined && value === undefined)
      return { kind: entries.has(slot) || slot <= reach ? 'unknown' : 'none', isCommitted };
    const values = valuesAt(slot);
    const letter =
      value === undefined || values.length < 2 ? undefined : String.fromCharCode(97 + values.indexOf(value));
    return { kind: 'entry', epoch: epoch === undefined ? undefined : showEpoch(epoch), value: letter, isCommitted };
  };
  const panels = moments.map(({ step, logs: own }) => ({
    step,
    breaks: breaks(step),
    rows: own.map((log, at) => ({
      node: nodes[at] as NodeId,
      epoch: log.epoch === undefined ? undefined : showEpoch(log.epoch),
      leads: log.leads === true,
      cells: slots.map((slot) => cellOf(log, slot)),
    })),
  }));
  return {
    words: statements.words,
    nodes,
    slots,
    panels: panels
      .filter(({ rows }) => rows.some(({ cells }) => cells.some(({ kind }) => kind === 'entry')))
      .filter((each, at, drawn) => each.breaks || !haveSameRows(each, drawn[at - 1])),
    sequence: proof.statements.map((step) => ({
      step: statements.isRaft ? step : withEntries(step, slots, statements.words),
      breaks: breaks(step),
    })),
  };
}

/** Adds to a promise's label what it reports of the slots that are drawn. */
function withEntries(step: Statement, slots: readonly number[], words: Statements['words']): Statement {
  const reported = (step.facts.entries ?? [])
    .filter(({ slot }) => slots.includes(slot))
    .map(({ slot, epoch }) => `${words.slot} ${words.showSlot(slot)} from ${words.epoch} ${showEpoch(epoch)}`);
  return reported.length > 0 ? { ...step, label: `${step.label}, with ${reported.join(', ')}` } : step;
}

function haveSameRows(one: LogPanel, other: LogPanel | undefined): boolean {
  return JSON.stringify(one.rows) === JSON.stringify(other?.rows);
}

/** The steps that break a rule, the evidence that the findings name, and then what led to the first. */
function decisiveSteps({ statements, named, breaking }: Proof, sinceUs: Micros): Set<Statement> {
  const [first] = breaking.values();
  const before = statements.filter(({ sentUs }) => sentUs < (first?.sentUs ?? 0)).toReversed();
  const ranked = new Set([
    ...breaking.values(),
    ...statements.filter((each) => named.has(each) || each.isStart).toReversed(),
    ...before.slice(0, named.size > breaking.size ? 0 : 1),
  ]);
  return new Set(
    [...ranked].filter((each) => each.sentUs >= sinceUs && statements.includes(each)).slice(0, MOST.panels),
  );
}

function logsAfter(statements: Statements, nodes: readonly NodeId[], steps: ReadonlySet<Statement>) {
  const known = new KnownLogs(statements);
  const all = statements.all.filter(({ sentUs }) => sentUs >= statements.sinceUs);
  const arrivals = all
    .filter(({ deliveredUs }) => deliveredUs !== undefined)
    .sort((left, right) => (right.deliveredUs ?? 0) - (left.deliveredUs ?? 0));
  return all.flatMap((step) => {
    while ((arrivals.at(-1)?.deliveredUs ?? Infinity) <= step.sentUs) known.delivered(arrivals.pop() as Statement);
    known.stated(step);
    const copy = (log: KnownLog) => ({ ...log, entries: new Map(log.entries), committed: new Set(log.committed) });
    return steps.has(step) ? [{ step, logs: nodes.map((node) => copy(known.of(node))) }] : [];
  });
}

/** The slots that the proof names, those at which the logs begin to differ, and their neighbours. */
function slotsToDraw(moments: readonly { logs: KnownLog[] }[], proof: Proof, isRaft: boolean): number[] {
  const logs = moments.flatMap((each) => each.logs);
  const slotsOf = ({ facts }: Statement) => {
    const { accepted, committed, log } = facts;
    return [accepted?.slot, accepted?.upTo, committed?.slot, committed?.upTo, log?.upTo, lastSlotOf(facts)];
  };
  const held = [...new Set(logs.flatMap(({ entries }) => [...entries.keys()]))].sort((left, right) => left - right);
  const differs = (slot: number) =>
    new Set(logs.flatMap(({ entries }) => (isRaft ? entries.get(slot)?.epoch : entries.get(slot)?.value) ?? [])).size >
    1;
  const named = [...proof.breaking.values(), ...proof.named, ...proof.statements].flatMap(slotsOf);
  const wanted = [held.find(differs), ...named].filter(
    (slot): slot is number => slot !== undefined && (slot > 0 || !isRaft),
  );
  const distance = (slot: number) => Math.abs(slot - (wanted[0] ?? held.at(-1) ?? 0));
  const near = held.toSorted((left, right) => distance(left) - distance(right));
  return [...new Set([...wanted, ...near])]
    .slice(0, isRaft ? MOST.indexes : MOST.slots)
    .sort((left, right) => left - right);
}
