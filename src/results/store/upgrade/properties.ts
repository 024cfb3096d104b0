// In format 1, built-in checks returned no properties. Their facts have the evidence.

import {
  conformanceOf,
  consistencyProperties,
  isolationAt,
  messageProperties,
  NEEDS_LONG_FAULT,
  OF_WORKLOAD_CHECKS,
  partialTraceProperties,
  statusProperties,
} from '../../../core/contracts/judged-properties.js';
import { LEADER_WORDS } from '../../../core/contracts/node-words.js';
import { claim, type JudgedProperty } from '../../../core/contracts/property.js';
import { DETAILS, OF_CLIENTS, OF_CLUSTER, OF_MULTIRAFT } from '../../../core/contracts/property-catalogue.js';
import {
  NEEDS_COMMIT,
  NEEDS_LEADER_CHANGE,
  OF_RAFT,
  OF_RAFT_MESSAGES,
} from '../../../core/contracts/raft-properties.js';
import {
  type Evidence,
  ofRules,
  parallelRaftProperties,
  pbftProperties,
  raftProperties,
} from '../../../core/contracts/trace-properties.js';
import type { RunRecord } from '../run-record.js';

type Check = RunRecord['checks'][number];
type Run = Pick<RunRecord, 'checks' | 'words'>;

/** For the checks of workloads: the unit of the evidence, and the facts that add up to it. Default: acknowledged operations. */
const COUNTED: Readonly<Record<string, readonly [unit: string, ...facts: string[]]>> = {
  linearizability: ['operation', 'operations'],
  transactions: ['transaction', 'transactions'],
  ledgers: ['operation', 'transfers', 'reads'],
  'surviving-writes': ['final read', 'reads'],
  'long-fork': ['transaction', 'acknowledged'],
  'unique-ids': ['id', 'generated'],
  echo: ['request', 'answered'],
  kafka: ['send', 'acknowledged sends'],
  registrations: ['lookup', 'discoveries'],
  'leased-locks': ['acquisition', 'acquired'],
  'ended-leases': ['late renewal', 'refused'],
  'watched-events': ['event', 'events'],
  watches: ['event', 'events'],
  'test-commands': ['command', 'succeeded'],
};

export function withProperties(check: Check, run: Run): Check {
  const properties = propertiesOf(check, run);
  return properties ? { ...check, properties } : check;
}

function propertiesOf(check: Check, run: Run): JudgedProperty[] | undefined {
  const { checker, facts, properties } = check;
  const sum = (...names: string[]): number => names.reduce((all, name) => all + (Number(facts[name]) || 0), 0);
  const steps = 'consumed' in facts || 'taken' in facts ? conformanceOf(sum('consumed', 'taken')) : undefined;
  if (properties) {
    if (checker.endsWith('-steps') && steps) return [...properties, steps];
    return checker.endsWith('-messages') && 'judged' in facts
      ? messageProperties(properties, sum('judged'))
      : undefined;
  }
  switch (checker) {
    case 'own-assertions':
      return [claim(OF_CLIENTS.assertions, Math.min(1, sum('held')), 'run', 'no assertion was reached')];
    case 'steady-service':
      return [claim(OF_CLUSTER.service, facts.judgedUnderFaultsMs === 0 ? 0 : 1, 'run', NEEDS_LONG_FAULT)];
    case 'healed-majority':
      return [claim(DETAILS.majority, sum('majorities'), 'recovery', 'no majority was healed before the other nodes')];
    case 'membership':
      return [claim(DETAILS.membership, sum('changes'), 'change')];
    case 'protocol':
      return [claim(DETAILS.messages, sum('lines'), 'line')];
    case 'reported-status': {
      const seen = { reports: sum('reports'), terms: sum('terms'), digestsCompared: sum('digestsCompared') };
      return statusProperties(seen, run.words ?? LEADER_WORDS);
    }
    case 'multiraft-safety':
      return [claim(OF_MULTIRAFT.ownership, sum('answers'), 'answer', 'no client was answered')];
    case 'raft-partial':
      return partialTraceProperties(facts, 'recorded steps');
    case 'server-logs':
      return partialTraceProperties(facts, 'logs');
    case 'raft-messages':
      return 'bytes between servers' in facts
        ? ofServerMessages(check, sum)
        : partialTraceProperties(facts, 'messages');
  }
  const [, protocol = '', part] = /^(.+)-(safety|steps)$/.exec(checker) ?? [];
  const ofProtocol = ofCompleteTrace(protocol, sum);
  // The check of safety could break conformance, but not confirm it.
  if (part === 'safety') return ofProtocol && [...ofProtocol, conformanceOf(0)];
  if (part === 'steps' && steps) {
    const isRefuted = run.checks.some((each) => each.checker === `${protocol}-safety` && each.verdict === 'invalid');
    // Only the result for a user's implementation had the facts of both checks.
    const hasFacts = ['leaders', 'merges', 'executed'].some((fact) => fact in facts);
    const rules = (ofProtocol ?? []).map((each) => (hasFacts ? each : { ...each, lacks: undefined }));
    return [
      ...rules,
      isRefuted ? { ...steps, lacks: `${protocol}-safety found a violation in the same steps` } : steps,
    ];
  }
  const property = OF_WORKLOAD_CHECKS.get(checker);
  const [unit, ...counted] = (property && COUNTED[checker]) ?? ['operation', 'acknowledged'];
  if (!property || !counted.some((fact) => fact in facts)) return undefined;
  const { promise, isolation } = facts;
  if (promise === 'sequential' || promise === 'eventual') return consistencyProperties(promise, sum(...counted));
  return [claim(isolation ? isolationAt(String(isolation)) : property, sum(...counted), unit)];
}

function ofCompleteTrace(protocol: string, sum: (...facts: string[]) => number): JudgedProperty[] | undefined {
  if (protocol === 'raft') return raftProperties(sum('leaders'), sum('committed'), sum('groups') || 1);
  if (protocol === 'parallel-raft') return parallelRaftProperties(sum('merges'), sum('executions'));
  if (protocol === 'pbft')
    return pbftProperties(sum('executed'), sum('views entered'), sum('checkpoints found stable'));
  return undefined;
}

function ofServerMessages({ facts }: Check, sum: (...facts: string[]) => number): JudgedProperty[] {
  const of = (rule: string, unit: string, ifNone: string): Evidence => [
    sum(`checked ${rule}`, `in part: ${rule}`),
    unit,
    String(facts['not read'] ?? facts[`not read: ${rule}`] ?? ifNone),
  ];
  const properties = ofRules(
    { ...OF_RAFT, ...OF_RAFT_MESSAGES },
    {
      ElectionSafety: of('ElectionSafety', 'election', 'no leader was elected'),
      LeaderAppendOnly: of('LeaderAppendOnly', 'request', NEEDS_COMMIT),
      LogMatching: of('LogMatching', 'comparison', 'no entry was sent twice'),
      LeaderCompleteness: of('LeaderCompleteness', 'comparison', NEEDS_LEADER_CHANGE),
      StateMachineSafety: of('StateMachineSafety', 'comparison', NEEDS_LEADER_CHANGE),
      CommitQuorum: of('CommitQuorum', 'commit', 'no commit was announced while the voters were known'),
      VoteOnce: of('VoteOnce', 'vote', 'no node voted'),
    },
  ).map((each) =>
    sum(`in part: ${each.brokenBy?.[0]}`) > 0 ? { ...each, lacks: 'the messages show only a part' } : each,
  );
  return messageProperties(properties, sum('judged'));
}
