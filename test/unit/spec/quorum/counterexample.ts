import { DEFECTS } from '../../../../spec/quorum/defects.js';
import quorum from '../../../../spec/quorum/protocol.js';
import type { Counterexample } from '../../../../spec/search/counterexample.js';
import { explore } from '../../../../spec/search/explore.js';
import type { Addressed, Transition } from '../../../../spec/specification.js';
import { QUORUM_RULES } from '../../../../src/core/contracts/quorum-properties.js';

export const RULES_AND_DEFECTS = Object.keys(DEFECTS).map(
  (defect, at) => [QUORUM_RULES[at] as string, defect] as const,
);

/**
 * A shortest behaviour of three nodes in which the defect breaks this very rule. Only n2 answers requests, and it never
 * campaigns: no message would show what a node promises itself. Agreement can break only with more roles.
 */
export function counterexample(rule: string, defect: string): Counterexample | undefined {
  const restarts = Number(['forgets-promise', 'resumes-epoch'].includes(defect));
  const model = quorum.specification({ nodes: 3, terms: 2, log: 1, restarts }, defect);
  const withRoles = <Rule extends Transition<unknown, Addressed, unknown>>(step: Rule): Rule => {
    const isAnswer = ['HandlePrepare', 'HandlePropose'].includes(step.name);
    const holds = (_node: unknown, _input: unknown, self: number) => (self === 1) === isAnswer;
    const role = { name: 'HasRole', statement: 'The node has this role.', holds };
    return rule !== 'Agreement' && (isAnswer || step.name === 'Campaign')
      ? { ...step, guards: [role, ...step.guards] }
      : step;
  };
  const [actions, handlers] = [model.actions.map(withRoles), model.handlers.map(withRoles)];
  const invariants = model.invariants
    .filter(({ name }) => name === rule)
    .map((invariant): typeof invariant => ({
      ...invariant,
      violation: ({ nodes, shared }) =>
        invariant.violation({ nodes: rule.startsWith('Promise') ? nodes.slice(1, 2) : nodes, shared }),
    }));
  return explore({ ...model, actions, handlers, invariants }).violation;
}
