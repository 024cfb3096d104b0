import { DEFECTS } from '../../../../spec/quorum/defects.js';
import quorum from '../../../../spec/quorum/protocol.js';
import type { Counterexample } from '../../../../spec/search/counterexample.js';
import { explore } from '../../../../spec/search/explore.js';
import { QUORUM_RULES } from '../../../../src/core/contracts/quorum-properties.js';

export const RULES_AND_DEFECTS = Object.keys(DEFECTS).map(
  (defect, at) => [QUORUM_RULES[at] as string, defect] as const,
);

/** A shortest behaviour of three nodes in which the defect breaks this very rule. */
export function counterexample(rule: string, defect: string): Counterexample | undefined {
  const restarts = Number(['forgets-promise', 'resumes-epoch'].includes(defect));
  const model = quorum.specification({ nodes: 3, terms: 2, log: 1, restarts }, defect);
  return explore({ ...model, invariants: model.invariants.filter(({ name }) => name === rule) }).violation;
}
