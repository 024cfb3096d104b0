// The rows that the checks of complete traces add to the table of properties.

import { groupBy } from '../kernel/maps.js';
import { claim, type JudgedProperty, type Property } from './property.js';
import { OF_PARALLEL_RAFT, OF_PBFT, OF_RAFT } from './property-catalogue.js';
import { NEEDS_COMMIT, NEEDS_LEADER_CHANGE } from './raft-properties.js';

export type Evidence = readonly [count: number, unit: string, ifNone: string, ...alsoBrokenBy: string[]];

/** Each property is broken by the rule of the same name. */
export function ofRules<Rule extends string>(
  properties: Readonly<Record<Rule, Property>>,
  evidence: Readonly<Record<Rule, Evidence>>,
): JudgedProperty[] {
  return (Object.entries(evidence) as [Rule, Evidence][]).map(([rule, [count, unit, ifNone, ...others]]) => ({
    ...claim(properties[rule], count, unit, ifNone),
    brokenBy: [rule, ...others],
  }));
}

function ofElections(elections: number, groups = 1): Record<'ElectionSafety' | 'LeaderCompleteness', Evidence> {
  return {
    ElectionSafety: [elections, 'election', 'no leader was elected'],
    // The first leader of each group has no earlier entries to keep.
    LeaderCompleteness: [Math.max(0, elections - groups), 'leader log', NEEDS_LEADER_CHANGE],
  };
}

export function raftProperties(elections: number, committed: number, groups = 1): JudgedProperty[] {
  const { ElectionSafety, LeaderCompleteness } = ofElections(elections, groups);
  const entries: Evidence = [committed, 'committed entry', NEEDS_COMMIT];
  return ofRules(OF_RAFT, {
    ElectionSafety,
    LeaderAppendOnly: entries,
    LogMatching: entries,
    LeaderCompleteness,
    StateMachineSafety: entries,
  });
}

export function parallelRaftProperties(merges: number, executions: number): JudgedProperty[] {
  const executed: Evidence = [executions, 'execution', 'no entry was executed'];
  return ofRules(OF_PARALLEL_RAFT, {
    ...ofElections(merges),
    StateMachineSafety: executed,
    ConflictsInOrder: executed,
  });
}

export function pbftProperties(sequences: number, views: number, checkpoints: number): JudgedProperty[] {
  const executed: Evidence = [sequences, 'sequence number', 'no request was executed'];
  const noCheckpoint = 'no checkpoint became stable; try a longer --time-limit';
  return ofRules(OF_PBFT, {
    Agreement: executed,
    Validity: executed,
    ExactlyOnce: executed,
    NewViewJustified: [views, 'accepted new view', 'the view never changed; try --nemesis kill:target=leader'],
    StableCheckpointCert: [checkpoints, 'stable checkpoint', noCheckpoint, 'CheckpointDigest', 'InstallStable'],
  }).map((each) =>
    // A forged request shows only if it contradicts a real one, or is not in the batch that the replicas agreed on.
    each.name === OF_PBFT.Validity.name ? { ...each, lacks: each.lacks ?? 'signatures not recorded' } : each,
  );
}

/** The properties of several checks or Raft groups as those of one. Their evidence adds up. */
export function joinedProperties(
  results: readonly { readonly properties?: readonly JudgedProperty[] }[],
): JudgedProperty[] {
  const all = results.flatMap(({ properties = [] }) => properties);
  return [...groupBy(all, ({ name }) => name).values()].map((alike) => {
    const first = alike[0] as JudgedProperty;
    const count = alike.reduce((sum, { evidence }) => sum + evidence.count, 0);
    const lacking = alike.find(({ evidence, lacks }) => lacks !== undefined && (count === 0 || evidence.count > 0));
    return { ...first, evidence: { ...first.evidence, count }, lacks: lacking?.lacks };
  });
}
