import parallelRaft from '../../../spec/parallel-raft/protocol.js';
import pbft from '../../../spec/pbft/protocol.js';
import type { Protocol } from '../../../spec/protocol.js';
import { quorumInvariants } from '../../../spec/quorum/rules.js';
import { tracedRaft } from '../../../spec/raft/traced.js';
import type { Rule } from '../../../spec/specification.js';
import { SAFETY_RULES as PARALLEL_RAFT_SAFETY } from '../../conformance/parallel-raft/safety/rules.js';
import { SAFETY_RULES as PBFT_SAFETY } from '../../conformance/pbft/safety/rules.js';
import { PARTIAL_RULES } from '../../conformance/raft/partial/rules.js';
import { SAFETY_RULES as RAFT_SAFETY } from '../../conformance/raft/safety/rules.js';
import { type Topic, topicName } from './manual.js';

type Rules = Record<'actions' | 'handlers' | 'invariants' | 'stepInvariants', readonly Rule[]>;

/** The rules of the built-in protocols, with the descriptions from their source code. */
export function protocolRuleTopics(): Topic[] {
  return [
    ...topicsOf('Raft', [
      ...rulesOf(tracedRaft({ servers: 3, preVote: true })),
      ...Object.values(PARTIAL_RULES),
      ...named(RAFT_SAFETY),
    ]),
    ...topicsOf('PBFT', [...rulesOf(withAllFeatures(pbft)), ...Object.values(PBFT_SAFETY)]),
    ...topicsOf('ParallelRaft', [...rulesOf(withAllFeatures(parallelRaft)), ...named(PARALLEL_RAFT_SAFETY)]),
    ...topicsOf('all quorum protocols', quorumInvariants()),
  ];
}

function named(rules: Readonly<Record<string, Omit<Rule, 'name'>>>): Rule[] {
  return Object.entries(rules).map(([name, rule]) => ({ name, ...rule }));
}

function withAllFeatures(protocol: Protocol): Rules {
  return protocol.specification({ ...protocol.defaults, restarts: 1, features: Object.keys(protocol.features) });
}

function rulesOf({ actions, handlers, invariants, stepInvariants }: Rules): Rule[] {
  return [...actions, ...handlers, ...invariants, ...stepInvariants];
}

function topicsOf(protocol: string, rules: readonly (Omit<Rule, 'section'> & { section?: string })[]): Topic[] {
  const distinct = rules.filter((rule) => rule === rules.find(({ name }) => name === rule.name));
  return distinct.map(({ name, section, statement }) => ({
    names: [topicName(name)],
    kind: 'entry',
    source: 'spec/README.md',
    text: `- \`${name}\` of ${protocol}${section ? ` (${section})` : ''}: ${statement}`,
  }));
}
