import { isStable } from './checkpoints.js';
import type { Facts } from './facts.js';
import type { Certificate, History, SignedViewChange } from './replica.js';
import { isTraitor, primaryIn, type Setting, upTo } from './setting.js';

/** A VIEW-CHANGE that any traitor could send, so it has no sender yet. */
export type Lie = Omit<SignedViewChange, 'replica'>;

/**
 * Every VIEW-CHANGE that a traitor can construct for a view. It may include any checkpoint and any certificates that
 * enough honest replicas have signed, and may omit any of them.
 */
export function traitorsViewChanges(setting: Setting, facts: Facts, view: number): Lie[] {
  const certificates = certificatesBefore(setting, facts, view);
  return stableCheckpoints(setting, facts).flatMap(({ sequence: stable, history }) => {
    const sequences = [...new Set(certificates.map(({ sequence }) => sequence))].filter(
      (sequence) => sequence > stable && sequence <= stable + setting.bounds.window,
    );
    let choices: Certificate[][] = [[]];
    for (const sequence of sequences) {
      const here = certificates.filter((certificate) => certificate.sequence === sequence);
      choices = choices.flatMap((before) => [before, ...here.map((certificate) => [...before, certificate])]);
    }
    return choices.map((prepared) => ({
      view,
      stable,
      history,
      prepared,
      ...(setting.bounds.macs && { prePrepared: prepared }),
    }));
  });
}

/**
 * All ways to extend a set of VIEW-CHANGEs by one lie from each traitor. The lies come first in each set, because the
 * first of two conflicting certificates wins.
 */
export function combinations(
  lies: readonly Lie[],
  traitors: readonly number[],
  viewChanges: readonly SignedViewChange[],
): SignedViewChange[][] {
  let sets: SignedViewChange[][] = [[...viewChanges]];
  for (const replica of traitors) sets = sets.flatMap((set) => lies.map((lie) => [{ ...lie, replica }, ...set]));
  return sets;
}

/**
 * The certificates of earlier views that a traitor can assemble: a primary's pre-prepare plus PREPAREs, whose signers
 * form a quorum together with the traitors.
 */
function certificatesBefore(setting: Setting, { proposals }: Facts, view: number): Certificate[] {
  const { bounds, defect, quorums } = setting;
  if (defect === 'unproved-certificates' || bounds.macs) return anyCertificates(setting, view);
  return proposals
    .filter((proposal) => {
      const primary = primaryIn(setting, proposal.view);
      const proposed = isTraitor(setting, primary) || proposal.replicas.includes(primary);
      const signers = proposal.replicas.length + bounds.traitors.length;
      return proposal.view < view && proposed && signers >= quorums.quorum;
    })
    .map(({ view, sequence, digest }) => ({ view, sequence, digest }));
}

/**
 * All certificates for the previous view, even those that nobody signed. With MACs, a traitor can claim any of them.
 */
function anyCertificates({ bounds, requests }: Setting, view: number): Certificate[] {
  return upTo(bounds.sequences).flatMap((sequence) => requests.map((digest) => ({ view: view - 1, sequence, digest })));
}

function stableCheckpoints(
  setting: Setting,
  { checkpoints }: Facts,
): { readonly sequence: number; readonly history: History }[] {
  return [{ sequence: 0, history: [] }, ...checkpoints.filter((votes) => isStable(setting, votes.replicas))];
}
