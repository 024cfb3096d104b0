// Which rows of Raft's properties the nodes' status adds, beside the checks that see more.

import { RAFT_MESSAGES } from '../../core/contracts/program.js';
import { claim } from '../../core/contracts/property.js';
import { DETAILS } from '../../core/contracts/property-catalogue.js';
import { QUORUM_MESSAGES } from '../../core/contracts/quorum-properties.js';
import { NEEDS_STEPS, OF_RAFT } from '../../core/contracts/raft-properties.js';
import type { Check, Claim, JudgedRun } from './claim.js';

const IF_RAFT = 'if the nodes run Raft, let Assay read their messages (assay docs peer-messages)';
const OF_PARTS: readonly string[] = ['raft-partial', 'server-logs', RAFT_MESSAGES];

/**
 * For a system that has no other specification, the rows include the properties that polling cannot see. Beside a complete
 * trace of Raft, polling can only refute.
 */
export function polledClaims({ anomalies }: Check, claims: readonly Claim[], { checks }: JudgedRun): readonly Claim[] {
  const status = claims.filter(({ name }) => name === DETAILS.status.name);
  if (status.length === claims.length || checks.some(isOfOtherProtocol)) return status;
  const needs = checks.some(({ checker }) => OF_PARTS.includes(checker)) ? NEEDS_STEPS : IF_RAFT;
  const ofRaft = Object.entries(OF_RAFT).map(([rule, property]): Claim => {
    const polled = claims.find(({ name }) => name === property.name);
    if (!polled) return { ...claim(property, 0, 'step', needs), brokenBy: [rule] };
    return polled.lacks === NEEDS_STEPS ? { ...polled, lacks: needs } : polled;
  });
  const hasSteps = checks.some(({ checker }) => checker === 'raft-steps');
  const { properties = [], facts = {} } = checks.find(({ checker }) => checker === RAFT_MESSAGES) ?? {};
  const hasSeen = (wanted: string): boolean =>
    properties.some(({ name, evidence }) => name === wanted && evidence.count > 0);
  // The check of messages sees more leaders than polling does. It also knows better why a property has no evidence.
  const isSeenBetter = ({ name, evidence }: Claim): boolean =>
    (name === OF_RAFT.ElectionSafety.name && hasSeen(name)) ||
    (evidence.count === 0 && 'bytes between servers' in facts);
  const isBroken = ({ brokenBy }: Claim): boolean => anomalies.some(({ kind }) => brokenBy?.includes(kind));
  return [...ofRaft.filter((each) => isBroken(each) || !(hasSteps || isSeenBetter(each))), ...status];
}

function isOfOtherProtocol({ checker, properties }: Check): boolean {
  if (checker !== 'raft-steps') return checker === QUORUM_MESSAGES || checker.endsWith('-steps');
  // A user's specification may have this name too.
  return properties?.some(({ link }) => link === undefined) === true;
}
