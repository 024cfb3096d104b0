// The variables and messages of the model, and what its actions and handlers share.
import type { Action, Draft, Handler, Step } from '../specification.js';
import type { Variant } from './designs.js';
import { type Entry, type Fact, type History, remembered, withFacts } from './rules.js';

export interface QuorumNode extends History {
  // On disk, if it has one.
  readonly promised: number;
  /** For each slot, the acceptance of the latest epoch. In the order of the slots. */
  readonly log: readonly Entry[];
  /** For each node, the number of the restart after which it last asked for the others' state. */
  readonly lives: readonly number[];
  // In memory.
  /** The epoch that it leads or asks for, or 0. */
  readonly own: number;
  /** Who has promised it which slot. */
  readonly backers: readonly { readonly slot: number; readonly by: number }[];
  /** What its backers have reported. */
  readonly reports: readonly Entry[];
  readonly proposals: readonly Entry[];
  /** The acceptances that it has counted. */
  readonly acceptances: readonly (Entry & { readonly by: number })[];
  /** While it recovers: the nodes whose state it still needs. */
  readonly awaited: readonly number[] | null;
}

export type Commit = Omit<Entry, 'epoch'>;

type Content =
  | { readonly type: 'Prepare'; readonly epoch: number }
  | {
      readonly type: 'Promise';
      readonly epoch: number;
      readonly slots: readonly number[];
      readonly reports: readonly Entry[];
      readonly commits: readonly Commit[];
    }
  | ({ readonly type: 'Propose' } & Entry)
  | ({ readonly type: 'Accept' } & Entry)
  | ({ readonly type: 'Commit' } & Entry)
  | ({ readonly type: 'HandOver'; readonly epoch: number } & Pick<QuorumNode, 'backers' | 'reports'>)
  | { readonly type: 'Recovery' }
  | ({ readonly type: 'RecoveryResponse' } & Pick<QuorumNode, 'promised' | 'log' | 'lives'>);

/** `life` is the sender's own entry in its `lives`. */
export type QuorumMessage = Readonly<Record<'from' | 'to' | 'life', number>> & Content;

type Received<Type> = Extract<QuorumMessage, { readonly type: Type }>;

export interface Counts {
  readonly campaigns: number;
  readonly restarts: number;
  readonly isRecovering: boolean;
}

export type Node = Draft<QuorumNode>;
export type QuorumStep = Step<QuorumNode, QuorumMessage>;
export type QuorumAction<Parameters> = Omit<
  Action<QuorumNode, QuorumMessage, Counts, Parameters>,
  'section' | 'guards'
>;
export type QuorumHandler<Received = never> = Omit<Handler<QuorumNode, QuorumMessage, Received>, 'section'>;

export const IN_MEMORY = { own: 0, backers: [], reports: [], proposals: [], acceptances: [], awaited: null } as const;

export function record(node: Node, fact: Fact): void {
  node.facts = withFacts(node.facts, fact);
}

/** The union of two sets. Equal sets are equal lists. */
export function union<Item>(some: readonly Item[], others: readonly Item[]): Item[] {
  const byText = new Map([...some, ...others].map((item) => [JSON.stringify(item), item]));
  return [...byText.keys()].sort().map((text) => byText.get(text) as Item);
}

/** Whether it has the promises of a quorum for a slot. */
export function isElected({ own, promised, backers }: QuorumNode, slot: number, variant: Variant): boolean {
  const nodes = backers.flatMap((each) => (each.slot === slot ? [each.by] : []));
  return own === promised && variant.suffice('election', own, nodes);
}

export function commitsOf({ facts }: QuorumNode): Commit[] {
  return remembered(facts).flatMap((fact) => (fact.is === 'committed' ? [{ slot: fact.slot, value: fact.value }] : []));
}

/** For each slot, the entry of the latest epoch. */
export function latestOf(entries: readonly Entry[]): Entry[] {
  const bySlot = new Map(entries.toSorted((one, other) => one.epoch - other.epoch).map((each) => [each.slot, each]));
  return [...bySlot.values()].sort((one, other) => one.slot - other.slot);
}

/** Sends nothing to the node itself. */
export function send(node: Node, { self, sends }: QuorumStep, receivers: readonly number[], content: Content): void {
  for (const to of receivers) if (to !== self) sends.push({ ...content, from: self, to, life: node.lives[self] ?? 0 });
}

/** Returns what the node has to report. */
export function promise(node: Node, epoch: number, leader: number, variant: Variant): readonly Entry[] {
  const told = variant.has('commits-in-promises') ? commitsOf(node).map(({ slot }) => slot) : [];
  const reports = variant.defect === 'reports-nothing' ? [] : node.log.filter(({ slot }) => !told.includes(slot));
  node.promised = epoch;
  record(node, { is: 'promised', epoch, leader, reports });
  return reports;
}

export function accept(node: Node, entry: Entry, leader: number, step: QuorumStep, variant: Variant): void {
  const isBroadcast = variant.has('broadcast-acceptances');
  if (!variant.has('accepts-without-promise')) node.promised = entry.epoch;
  node.log = latestOf([...node.log, entry]);
  record(node, { is: 'accepted', ...entry });
  if (isBroadcast || leader === step.self) node.acceptances = union(node.acceptances, [{ ...entry, by: step.self }]);
  send(node, step, isBroadcast ? variant.membersIn(entry.epoch) : [leader], { type: 'Accept', ...entry });
}

/**
 * A handler of one type of message, which is enabled if `holds`. A recovering node handles only the answers that it waits
 * for, and nobody listens to a process that has lost its state since.
 */
export function on<Type extends QuorumMessage['type']>(
  type: Type,
  statement: string,
  holds: (node: QuorumNode, message: Received<Type>) => boolean,
  effect: QuorumHandler<Received<Type>>['effect'],
): QuorumHandler<Received<Type>> {
  const applies = (node: QuorumNode, message: Received<Type>): boolean => {
    const { from, life } = message as QuorumMessage;
    const listens = (node.awaited !== null) === (type === 'RecoveryResponse');
    return listens && life >= (node.lives[from] ?? 0) && holds(node, message);
  };
  return {
    name: `Handle${type}`,
    on: [type],
    statement,
    guards: [{ name: 'Applies', statement, holds: applies }],
    effect,
  };
}
