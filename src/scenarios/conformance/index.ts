import {
  BY_LOT,
  type FaultKind,
  faultsOfScript,
  majority,
  type PeerMessages,
  parseScripts,
  type QuorumSizes,
  raftSteps,
  type Steps,
} from 'assay/plugin';
import type { CaseDefinition, ConformanceCase } from './case.js';
import { DISK_CASES } from './disks.js';
import { LATE_CASES } from './late-messages.js';
import { LEASE_CASES } from './leases.js';
import { LOG_CASES } from './logs.js';
import { MEMBER_CASES } from './members.js';
import { quorumCases } from './quorum.js';
import { READ_CASES } from './reads.js';
import { SESSION_CASES } from './sessions.js';
import { SNAPSHOT_CASES } from './snapshots.js';
import { TRANSFER_CASES } from './transfers.js';
import { VOTE_CASES } from './votes.js';

export type { ConformanceCase };

/** What decides which script a case has. */
export interface CaseCluster {
  /** Absent for Raft. */
  readonly protocol?: PeerMessages['protocol'];
  /** Default: majorities. */
  readonly quorums?: QuorumSizes;
}

function caseOf(definition: CaseDefinition): ConformanceCase {
  const { script: given, nodes = 3 } = definition;
  const majorities = { election: majority(nodes), commit: majority(nodes) };
  const scriptFor = typeof given === 'function' ? given : undefined;
  const script = [typeof given === 'function' ? given(majorities) : given].flat().join('; or; ');
  const [needs = []] = parseScripts(script)
    .map(faultsOfScript)
    .sort(
      (left, right) => left.length - right.length || Number(left.includes('power')) - Number(right.includes('power')),
    );
  return {
    ...definition,
    script,
    ...(scriptFor && { scriptFor }),
    needs,
    nodes: Math.max(nodes, raftSteps(script)[0]?.nodes ?? 0),
  };
}

/** The case with its steps for these quorums. Undefined if they rule its situation out. */
export function fittedTo(written: ConformanceCase, quorums?: QuorumSizes): ConformanceCase | undefined {
  const script = quorums && written.scriptFor?.(quorums);
  if (script === undefined) return written;
  return script.length > 0 ? caseOf({ ...written, script }) : undefined;
}

/** Most of the cost is in the elections, and in the nodes that wait for them. */
function costOf({ script, nodes, needs, settings }: ConformanceCase): number {
  const [first = ''] = script.split('; or; ');
  return (
    (needs.includes('remove-member') ? 2000 : settings?.outrunsLog ? 1000 : 0) +
    100 * nodes +
    (first.match(/elected|asks|times out|restarts/g)?.length ?? 0)
  );
}

const OF_RAFT = [
  ...VOTE_CASES,
  ...LOG_CASES,
  ...READ_CASES,
  ...LEASE_CASES,
  ...TRANSFER_CASES,
  ...DISK_CASES,
  ...LATE_CASES,
  ...SESSION_CASES,
  ...SNAPSHOT_CASES,
  ...MEMBER_CASES,
];

function cheapestFirst(definitions: readonly CaseDefinition[]): readonly ConformanceCase[] {
  return definitions.map(caseOf).sort((left, right) => costOf(left) - costOf(right));
}

/** Raft's suite. The README says how its cases follow from `spec/raft`. */
export const CONFORMANCE_CASES = cheapestFirst(OF_RAFT);

/** Those of all protocols. A case that Raft shares with others is there twice, by one name. */
export const ALL_CASES: readonly ConformanceCase[] = [...CONFORMANCE_CASES, ...cheapestFirst(quorumCases(OF_RAFT))];

/** One case of each name. One that Raft lacks names its protocols in place of a section. */
export const NAMED_CASES = ALL_CASES.filter((each) => ALL_CASES.find(({ name }) => name === each.name) === each).map(
  (each) => (each.protocols ? { ...each, section: `only for ${each.protocols.join(' and ')}` } : each),
);

/** @param faults the kinds of fault that the cluster may have */
export function stepsOfCase(
  { name, script, nodes, settings, specifiedBy = [] }: ConformanceCase,
  faults: readonly FaultKind[],
): Steps {
  return raftSteps(script, { ...settings, name, nodes, faults, rules: specifiedBy });
}

/** The case that a played script is. A user's script may have a case's name, so the steps must be the same too. */
export function findCase(name: string, text: string, { protocol, quorums }: CaseCluster): ConformanceCase | undefined {
  return ALL_CASES.filter(
    (each) => each.name === name && (protocol ? each.protocols?.includes(protocol) : !each.protocols),
  )
    .flatMap((each) => fittedTo(each, quorums) ?? [])
    .find(({ script }) => raftSteps(script)[0]?.options.script === text);
}

/** The name of a case that is played with one more fault. With its own name, a report would say that the case has failed. */
export function variedName({ name }: ConformanceCase): string {
  return `${name} varied`;
}

/** One episode of about 25 elections, whose steps are drawn while it is played. */
export function stepsByLot(nodes: number, faults: readonly FaultKind[]): Steps {
  return raftSteps(BY_LOT, { nodes, faults });
}
