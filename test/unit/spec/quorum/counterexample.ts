import { DEFECTS } from '../../../../spec/quorum/defects.js';
import type { Size } from '../../../../spec/quorum/designs.js';
import { commitsOf, type QuorumNode } from '../../../../spec/quorum/node.js';
import quorum from '../../../../spec/quorum/protocol.js';
import type { Fact } from '../../../../spec/quorum/rules.js';
import type { Counterexample } from '../../../../spec/search/counterexample.js';
import { explore } from '../../../../spec/search/explore.js';
import type { Addressed, Transition } from '../../../../spec/specification.js';
import { QUORUM_RULES } from '../../../../src/core/contracts/quorum-properties.js';

export const RULES_AND_DEFECTS = Object.keys(DEFECTS).map(
  (defect, at) => [QUORUM_RULES[at] as string, defect] as const,
);

/** A violation shows in the messages only once these facts have followed it. */
const SHOWS: Readonly<Record<string, (histories: readonly (readonly Fact[])[]) => boolean>> = {
  PromiseComplete: (all) => all.flat().some((fact) => fact.is === 'proposed' && fact.epoch > 1),
  ChosenKept: (all) => all.flat().some(({ is }) => is === 'committed'),
  // A node tells of the commits that it has learned only in a promise.
  Agreement: ([first = []]) => first.at(-1)?.is === 'promised',
};

/** Whether a node may take a step. No message would show what a node promises itself, so n2 answers and never campaigns. */
function hasRole(rule: string, step: string, node: QuorumNode, self: number): boolean {
  const isAnswer = ['HandlePrepare', 'HandlePropose'].includes(step);
  // n1 leads first, learns of n3's commit, and tells of that in a promise.
  if (rule === 'Agreement' && self === 0 && step === 'HandlePrepare') return commitsOf(node).length > 0;
  if (rule === 'Agreement' && self === 0 && step === 'Campaign') return node.promised === 0;
  if (rule === 'Agreement' && step.endsWith('Commit')) return self === (step === 'Commit' ? 2 : 0);
  return isAnswer || step === 'Campaign' ? (self === 1) === isAnswer : true;
}

/** A shortest behaviour of three nodes in which the defect breaks this very rule, and the messages show it. */
export function counterexample(rule: string, defect: string): { size: Size; violation: Counterexample | undefined } {
  const restarts = Number(['forgets-promise', 'resumes-epoch'].includes(defect));
  const more = rule === 'Agreement' && { terms: 4, features: ['commits-in-promises'] };
  const size = { nodes: 3, terms: 2, log: 1, restarts, ...more };
  const model = quorum.specification(size, defect);
  const withRoles = <Rule extends Transition<unknown, Addressed, unknown>>(step: Rule): Rule => {
    const holds = (node: unknown, _input: unknown, self: number) => hasRole(rule, step.name, node as QuorumNode, self);
    return { ...step, guards: [{ name: 'HasRole', statement: 'The node has this role.', holds }, ...step.guards] };
  };
  const [actions, handlers] = [model.actions.map(withRoles), model.handlers.map(withRoles)];
  const invariants = model.invariants
    .filter(({ name }) => name === rule)
    .map((invariant): typeof invariant => ({
      ...invariant,
      violation: ({ nodes, shared }) =>
        SHOWS[rule]?.((nodes as QuorumNode[]).map(({ facts }) => facts)) === false
          ? undefined
          : invariant.violation({ nodes: rule.startsWith('Promise') ? nodes.slice(1, 2) : nodes, shared }),
    }));
  return { size, violation: explore({ ...model, actions, handlers, invariants }).violation };
}
