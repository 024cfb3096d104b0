// What a node does by itself.
import { RECONFIGURED, type Variant } from './designs.js';
import {
  accept,
  commitsOf,
  IN_MEMORY,
  isElected,
  latestOf,
  type Node,
  promise,
  type QuorumAction,
  type QuorumNode,
  record,
  send,
} from './node.js';
import { forget } from './recovery.js';
import type { Entry } from './rules.js';

const onlyIf = (holds: boolean): object[] => (holds ? [{}] : []);

/** The node begins an epoch, with these nodes' promises for all its slots. */
function begin(node: Node, epoch: number, backers: readonly number[], variant: Variant): void {
  Object.assign(node, IN_MEMORY, {
    own: epoch,
    backers: variant.slotsIn(epoch).flatMap((slot) => backers.map((by) => ({ slot, by }))),
  });
}

function campaign(variant: Variant): QuorumAction<object> {
  return {
    name: 'Campaign',
    statement: 'A node promises itself the next epoch, and asks the others for their promises.',
    choices: ({ promised, awaited }, self, { campaigns }) =>
      onlyIf(campaigns < variant.size.terms && !awaited && variant.membersIn(promised).includes(self)),
    effect(node, _, step) {
      const epoch = node.promised + 1;
      begin(node, epoch, [step.self], variant);
      node.reports = promise(node, epoch, step.self, variant);
      send(node, step, variant.membersIn(epoch), { type: 'Prepare', epoch });
    },
    note: (shared) => ({ ...shared, campaigns: shared.campaigns + 1 }),
  };
}

function reconfigure(variant: Variant): QuorumAction<object> {
  const knowsAll = (node: QuorumNode): boolean =>
    variant.slotsIn(1).every((slot) => commitsOf(node).some((commit) => commit.slot === slot));
  return {
    name: 'Reconfigure',
    statement:
      'A node that knows all slots of the first configuration leads the second, unless it may have done so before.',
    choices: (node, self) =>
      onlyIf(
        self === variant.appointed(RECONFIGURED) &&
          node.promised < RECONFIGURED &&
          node.lives[self] === 0 &&
          knowsAll(node),
      ),
    effect(node, _, { self }) {
      begin(node, RECONFIGURED, variant.membersIn(RECONFIGURED), variant);
      promise(node, RECONFIGURED, self, variant);
    },
  };
}

function propose(variant: Variant): QuorumAction<Entry> {
  const mayPropose = (node: QuorumNode, slot: number): boolean =>
    isElected(node, slot, variant) && !node.proposals.some((each) => each.slot === slot);
  const knownTo = (node: QuorumNode) =>
    variant.defect === 'proposes-own-value'
      ? []
      : [...(variant.has('commits-in-promises') ? commitsOf(node) : []), ...latestOf(node.reports)];
  return {
    name: 'Propose',
    statement:
      "With a quorum's promises, a node proposes for a slot the reported value of the latest epoch, or else a new one.",
    choices: (node, self, { restarts }) =>
      variant
        .slotsIn(node.own)
        .filter((slot) => mayPropose(node, slot))
        .map((slot) => ({
          epoch: node.own,
          slot,
          value: knownTo(node).find((each) => each.slot === slot)?.value ?? 10_000 * restarts + 10 * node.own + self,
        })),
    effect(node, entry, step) {
      record(node, { is: 'led', epoch: entry.epoch });
      record(node, { is: 'proposed', ...entry });
      node.proposals = latestOf([...node.proposals, entry]);
      send(node, step, variant.membersIn(entry.epoch), { type: 'Propose', ...entry });
      accept(node, entry, step.self, step, variant);
    },
  };
}

function commit(variant: Variant): QuorumAction<Entry> {
  const isChosen = ({ acceptances }: QuorumNode, { epoch, slot, value }: Entry): boolean =>
    variant.defect === 'commits-alone' ||
    variant.suffice(
      'commit',
      epoch,
      acceptances.flatMap((each) =>
        each.epoch === epoch && each.slot === slot && each.value === value ? [each.by] : [],
      ),
    );
  return {
    name: 'Commit',
    statement: 'A node commits a proposal once it has counted the acceptances of a quorum, and tells the others.',
    choices: (node) =>
      latestOf(node.acceptances.map(({ by: _, ...entry }) => entry).filter((each) => isChosen(node, each))),
    effect(node, entry, step) {
      record(node, { is: 'committed', slot: entry.slot, value: entry.value });
      send(node, step, variant.membersIn(entry.epoch), { type: 'Commit', ...entry });
    },
  };
}

function restart(variant: Variant): QuorumAction<{ readonly life?: number }> {
  const { defect, size } = variant;
  const hasDisk = !variant.has('recovery');
  return {
    name: 'Restart',
    statement: 'A node restarts. It keeps only its promise and what it has accepted, or nothing if it has no disk.',
    choices: (_node, _self, { restarts, isRecovering }) =>
      restarts < size.restarts && !isRecovering ? [hasDisk ? {} : { life: restarts + 1 }] : [],
    effect(node, { life }, step) {
      Object.assign(node, defect === 'resumes-epoch' ? { proposals: [], acceptances: [] } : IN_MEMORY);
      if (defect === 'forgets-promise') node.promised = Math.max(0, ...node.log.map(({ epoch }) => epoch));
      if (life) forget(node, life, step, variant);
    },
    note: (shared) => ({ ...shared, restarts: shared.restarts + 1, isRecovering: !hasDisk }),
  };
}

export function actionsOf(variant: Variant): QuorumAction<never>[] {
  const actions = [campaign, propose, commit, restart, ...(variant.has('reconfiguration') ? [reconfigure] : [])];
  return actions.map((action) => action(variant) as QuorumAction<never>);
}
