// What a node does with a message.
import type { Variant } from './designs.js';
import {
  accept,
  type Commit,
  commitsOf,
  type Node,
  on,
  promise,
  type QuorumHandler,
  record,
  send,
  union,
} from './node.js';

export function handlersOf(variant: Variant): QuorumHandler[] {
  const { defect } = variant;
  const learn = (node: Node, { slot, value }: Commit): void => {
    const own = defect === 'learns-own-value' ? node.log.find((entry) => entry.slot === slot) : undefined;
    record(node, { is: 'committed', slot, value: own?.value ?? value });
  };
  return [
    on(
      'Prepare',
      'A node promises a later epoch than any before, and reports what it has accepted.',
      ({ promised }, { epoch }) => epoch > promised || (defect === 'promises-twice' && epoch === promised),
      (node, { from, epoch }, step) => {
        const reports = promise(node, epoch, from, variant);
        const commits = variant.has('commits-in-promises') ? commitsOf(node) : [];
        const all = variant.slotsIn(epoch);
        for (const slots of variant.has('promises-in-parts') ? all.map((slot) => [slot]) : [all]) {
          const isInPart = ({ slot }: Commit): boolean => slots.includes(slot);
          const part = { slots, reports: reports.filter(isInPart), commits: commits.filter(isInPart) };
          send(node, step, [from], { type: 'Promise', epoch, ...part });
        }
      },
    ),
    on(
      'Promise',
      'A candidate counts a promise for its epoch, until it has proposed for those slots.',
      ({ own, proposals }, { epoch, slots }) =>
        !proposals.some(({ slot }) => slots.includes(slot)) &&
        (epoch === own || (defect === 'counts-old-promises' && epoch < own)),
      (node, { from, slots, reports, commits }) => {
        const backers = slots.map((slot) => ({ slot, by: from }));
        node.backers = union(node.backers, backers);
        node.reports = union(node.reports, reports);
        for (const commit of commits) learn(node, commit);
      },
    ),
    on(
      'Propose',
      'A node accepts a proposal unless it has promised a later epoch.',
      ({ promised }, { epoch }) => epoch >= promised,
      (node, { from, epoch, slot, value }, step) => accept(node, { epoch, slot, value }, from, step, variant),
    ),
    on(
      'Accept',
      'A leader counts an acceptance of its epoch. If acceptances are broadcast, each node counts those of any epoch.',
      ({ own }, { epoch }) => epoch === own || variant.has('broadcast-acceptances'),
      (node, { from, epoch, slot, value }) => {
        node.acceptances = union(node.acceptances, [{ epoch, slot, value, by: from }]);
      },
    ),
    on('Commit', 'A node learns a committed value.', () => true, learn),
  ];
}
