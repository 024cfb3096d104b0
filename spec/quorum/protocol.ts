// Multi-Paxos with little beside the shared facts. The model shows that the rules can be kept, and that each can be broken.
import { defineProtocol, defineSpecification } from '../define.js';
import type { Action, Draft, Handler, Step } from '../specification.js';
import { DEFECTS, type Defect } from './defects.js';
import { type Entry, type Fact, type History, QUORUM_INVARIANTS, withFacts } from './rules.js';

export interface QuorumNode extends History {
  // On disk.
  readonly promised: number;
  /** The latest acceptance of each slot, in the order of the slots. */
  readonly log: readonly Entry[];
  // In memory.
  /** The epoch that it leads or asks for, or 0. */
  readonly own: number;
  readonly backers: readonly number[];
  /** What its backers have reported. */
  readonly reports: readonly Entry[];
  readonly proposals: readonly (Entry & { readonly acceptors: readonly number[] })[];
}

export type QuorumMessage = { readonly from: number; readonly to: number } & (
  | { readonly type: 'Prepare'; readonly epoch: number }
  | { readonly type: 'Promise'; readonly epoch: number; readonly reports: readonly Entry[] }
  | ({ readonly type: 'Propose' } & Entry)
  | ({ readonly type: 'Accept' } & Entry)
  | ({ readonly type: 'Commit' } & Entry)
);

interface Counts {
  readonly campaigns: number;
  readonly restarts: number;
}

/** `terms` is the number of campaigns, and `log` that of the slots. */
type Size = Readonly<Record<'nodes' | 'terms' | 'log' | 'restarts', number>>;
type Node = Draft<QuorumNode>;
type QuorumAction<Parameters> = Omit<Action<QuorumNode, QuorumMessage, Counts, Parameters>, 'section' | 'guards'>;

const IN_MEMORY = { own: 0, backers: [], reports: [], proposals: [] } as const;

function record(node: Node, fact: Fact): void {
  node.facts = withFacts(node.facts, fact);
}

function including(nodes: readonly number[], node: number): number[] {
  return [...new Set([...nodes, node])].sort();
}

function promise(node: Node, epoch: number, leader: number, defect: Defect | undefined): readonly Entry[] {
  const reports = defect === 'reports-nothing' ? [] : node.log;
  node.promised = epoch;
  record(node, { is: 'promised', epoch, leader, reports });
  return reports;
}

function accept(node: Node, { epoch, slot, value }: Entry): void {
  node.promised = epoch;
  node.log = [...node.log.filter((entry) => entry.slot !== slot), { epoch, slot, value }].sort(
    (one, other) => one.slot - other.slot,
  );
  record(node, { is: 'accepted', epoch, slot, value });
}

function actions({ nodes, terms, log, restarts }: Size, defect: Defect | undefined): QuorumAction<never>[] {
  const isQuorum = (some: readonly number[]): boolean => 2 * some.length > nodes;
  const toOthers = ({ self, sends }: Step<QuorumNode, QuorumMessage>, content: object): void => {
    for (let to = 0; to < nodes; to++) if (to !== self) sends.push({ ...content, from: self, to } as QuorumMessage);
  };
  const campaign: QuorumAction<object> = {
    name: 'Campaign',
    statement: 'A node promises itself the next epoch, and asks the others for their promises.',
    choices: (_node, _self, { campaigns }) => (campaigns < terms ? [{}] : []),
    effect(node, _, step) {
      const epoch = node.promised + 1;
      Object.assign(node, IN_MEMORY, {
        own: epoch,
        backers: [step.self],
        reports: promise(node, epoch, step.self, defect),
      });
      toOthers(step, { type: 'Prepare', epoch });
    },
    note: (shared) => ({ ...shared, campaigns: shared.campaigns + 1 }),
  };
  const propose: QuorumAction<Entry> = {
    name: 'Propose',
    statement:
      "With a quorum's promises, a node proposes for a slot the reported value of the latest epoch, or else a new one.",
    choices({ own: epoch, promised, backers, reports, proposals }, self, shared) {
      const free = Array.from({ length: log }, (_, at) => at + 1).filter(
        (slot) => !proposals.some((each) => each.slot === slot),
      );
      return (epoch === promised && isQuorum(backers) ? free : []).map((slot) => {
        const [latest] = reports
          .filter((each) => each.slot === slot && defect !== 'proposes-own-value')
          .sort((one, other) => other.epoch - one.epoch);
        return { epoch, slot, value: latest?.value ?? 100 * shared.restarts + 10 * epoch + self };
      });
    },
    effect(node, entry, step) {
      record(node, { is: 'led', epoch: entry.epoch });
      record(node, { is: 'proposed', ...entry });
      accept(node, entry);
      node.proposals = [...node.proposals, { ...entry, acceptors: [step.self] }];
      toOthers(step, { type: 'Propose', ...entry });
    },
  };
  const commit: QuorumAction<Entry> = {
    name: 'Commit',
    statement: 'A leader commits a proposal that a quorum has accepted, and tells the others.',
    choices: ({ proposals }) =>
      proposals.flatMap(({ acceptors, ...entry }) =>
        isQuorum(acceptors) || defect === 'commits-alone' ? [entry] : [],
      ),
    effect(node, entry, step) {
      record(node, { is: 'committed', slot: entry.slot, value: entry.value });
      toOthers(step, { type: 'Commit', ...entry });
    },
  };
  const restart: QuorumAction<object> = {
    name: 'Restart',
    statement: 'A node restarts. It keeps only its promise and what it has accepted.',
    choices: (_node, _self, shared) => (shared.restarts < restarts ? [{}] : []),
    effect(node) {
      Object.assign(node, defect === 'resumes-epoch' ? { proposals: [] } : IN_MEMORY);
      if (defect === 'forgets-promise') node.promised = Math.max(0, ...node.log.map(({ epoch }) => epoch));
    },
    note: (shared) => ({ ...shared, restarts: shared.restarts + 1 }),
  };
  return [campaign, propose, commit, restart] as QuorumAction<never>[];
}

/** A handler of one type of message, which is enabled if `holds`. */
function on<Type extends QuorumMessage['type'], Received = Extract<QuorumMessage, { readonly type: Type }>>(
  type: Type,
  statement: string,
  holds: (node: QuorumNode, message: Received) => boolean,
  effect: Handler<QuorumNode, QuorumMessage, Received>['effect'],
): Omit<Handler<QuorumNode, QuorumMessage, Received>, 'section'> {
  return { name: `Handle${type}`, on: [type], statement, guards: [{ name: 'Applies', statement, holds }], effect };
}

function handlers(defect: Defect | undefined): Omit<Handler<QuorumNode, QuorumMessage>, 'section'>[] {
  return [
    on(
      'Prepare',
      'A node promises a later epoch than any before, and reports what it has accepted.',
      ({ promised }, { epoch }) => epoch > promised || (defect === 'promises-twice' && epoch === promised),
      (node, { from, to, epoch }, { sends }) =>
        sends.push({ type: 'Promise', from: to, to: from, epoch, reports: promise(node, epoch, from, defect) }),
    ),
    on(
      'Promise',
      'A candidate counts a promise for its epoch, until it has proposed.',
      ({ own, proposals }, { epoch }) =>
        proposals.length === 0 && (epoch === own || (defect === 'counts-old-promises' && epoch < own)),
      (node, { from, reports }) =>
        Object.assign(node, { backers: including(node.backers, from), reports: [...node.reports, ...reports] }),
    ),
    on(
      'Propose',
      'A node accepts a proposal unless it has promised a later epoch.',
      ({ promised }, { epoch }) => epoch >= promised,
      (node, { from, to, epoch, slot, value }, { sends }) => {
        accept(node, { epoch, slot, value });
        sends.push({ type: 'Accept', from: to, to: from, epoch, slot, value });
      },
    ),
    on(
      'Accept',
      'A leader counts an acceptance of its epoch.',
      ({ own }, { epoch }) => epoch === own,
      (node, { from, slot }) => {
        node.proposals = node.proposals.map((each) =>
          each.slot === slot ? { ...each, acceptors: including(each.acceptors, from) } : each,
        );
      },
    ),
    on(
      'Commit',
      'A node learns a committed value.',
      () => true,
      (node, { slot, value }) => {
        const own = defect === 'learns-own-value' ? node.log.find((entry) => entry.slot === slot) : undefined;
        record(node, { is: 'committed', slot, value: own?.value ?? value });
      },
    ),
  ];
}

export default defineProtocol<QuorumNode, QuorumMessage, Counts, Size, Defect>({
  name: 'quorum',
  bounds: { nodes: 3, terms: 2, log: 1, restarts: 0 },
  defects: DEFECTS,
  specification: (size, defect) =>
    defineSpecification<QuorumNode, QuorumMessage, Counts>({
      name: 'quorum',
      initial: {
        nodes: Array<QuorumNode>(size.nodes).fill({ promised: 0, log: [], ...IN_MEMORY, facts: [] }),
        shared: { campaigns: 0, restarts: 0 },
      },
      actions: actions(size, defect),
      handlers: handlers(defect),
      sentOnce: ({ type }) => type === 'Commit',
      invariants: QUORUM_INVARIANTS,
    }),
});
