// The design `hand-over`, after the view manager of Oki and Liskov's Viewstamped Replication.
import type { Variant } from './designs.js';
import {
  commitsOf,
  IN_MEMORY,
  isElected,
  on,
  type QuorumAction,
  type QuorumHandler,
  type QuorumNode,
  record,
  send,
} from './node.js';

export function handOver(variant: Variant): QuorumAction<{ readonly to: number }> {
  const mayHandOver = (node: QuorumNode): boolean =>
    node.proposals.length === 0 &&
    variant.appointed(node.own) === undefined &&
    !node.facts.some((fact) => fact.is === 'appointed' && fact.epoch === node.own) &&
    variant.slotsIn(node.own).every((slot) => isElected(node, slot, variant));
  return {
    name: 'HandOver',
    statement: 'A node that has collected the promises of a quorum, and has proposed nothing, lets another lead.',
    choices: (node, self) =>
      mayHandOver(node) ? variant.membersIn(node.own).flatMap((to) => (to === self ? [] : [{ to }])) : [],
    effect(node, { to }, step) {
      const { own: epoch, backers } = node;
      // A known commit must outweigh all reports.
      const reports = [...node.reports, ...commitsOf(node).map((commit) => ({ epoch, ...commit }))];
      send(node, step, [to], { type: 'HandOver', epoch, backers, reports });
      Object.assign(node, IN_MEMORY);
    },
  };
}

export const HANDLE_HAND_OVER: QuorumHandler = on(
  'HandOver',
  'A node takes over an epoch with its promises, unless it has promised a later one.',
  ({ promised }, { epoch }) => epoch >= promised,
  (node, { from, epoch, backers, reports }) => {
    Object.assign(node, IN_MEMORY, { promised: epoch, own: epoch, backers, reports });
    record(node, { is: 'appointed', epoch, by: from });
  },
);
