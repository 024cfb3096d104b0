// Says which properties a check has judged. A check returns them itself, unless it was skipped or judges the run as a whole.

import { CRASHES_CHECK } from '../../checkers/nodes/crashes/crashes.js';
import { NEEDS_LONG_FAULT, OF_WORKLOAD_CHECKS } from '../../core/contracts/judged-properties.js';
import { RAFT_MESSAGES } from '../../core/contracts/program.js';
import { claim, type Property } from '../../core/contracts/property.js';
import {
  DETAILS,
  OF_CLIENTS,
  OF_CLUSTER,
  OF_MULTIRAFT,
  OF_PARALLEL_RAFT,
  OF_PBFT,
  OF_RAFT,
} from '../../core/contracts/property-catalogue.js';
import { QUORUM_MESSAGES } from '../../core/contracts/quorum-properties.js';
import { checkLabelOf } from '../verdict/marks.js';
import type { Check, Claim, JudgedRun } from './claim.js';
import { polledClaims } from './polling.js';

/** These checks are about the test and not about the system. They get a row only if they find a violation. */
const OF_THE_TEST: readonly string[] = [
  'evidence',
  'determinism',
  'cut-off',
  'streams',
  'start',
  'client-program',
  'plugin-errors',
  'real-timers',
  'answers',
  'promise',
  'figures',
];

const wholeRun = (property: Property): Claim[] => [claim(property, 1, 'run')];
const unjudged = (property: Property): Claim[] => [claim(property, 0, 'run')];

function unjudgedRules(rules: Readonly<Record<string, Property>>): Claim[] {
  const ofRules = Object.entries(rules).map(([rule, property]) => ({ ...claim(property, 0, 'run'), brokenBy: [rule] }));
  return [...ofRules, ...unjudged(OF_CLUSTER.conformance)];
}

/** The rows of each built-in check, for a result that has no properties. */
const DEFAULT_CLAIMS: ReadonlyMap<string, readonly Claim[]> = new Map([
  [CRASHES_CHECK, wholeRun(OF_CLUSTER.noCrashes)],
  ['availability', wholeRun(OF_CLUSTER.recovery)],
  ['catch-up', wholeRun(DETAILS.catchUp)],
  ['at-rest', wholeRun(DETAILS.atRest)],
  ['livelock', wholeRun(DETAILS.noLivelock)],
  ['steady-service', unjudged(OF_CLUSTER.service)],
  ['healed-majority', unjudged(DETAILS.majority)],
  ['membership', unjudged(DETAILS.membership)],
  ['reported-status', unjudged(DETAILS.status)],
  ['protocol', unjudged(DETAILS.messages)],
  ['own-assertions', unjudged(OF_CLIENTS.assertions)],
  ['multiraft-safety', unjudged(OF_MULTIRAFT.ownership)],
  ...[...OF_WORKLOAD_CHECKS].map(([checker, property]) => [checker, unjudged(property)] as const),
  ...Object.entries({ raft: OF_RAFT, pbft: OF_PBFT, 'parallel-raft': OF_PARALLEL_RAFT }).flatMap(([protocol, rules]) =>
    [`${protocol}-safety`, `${protocol}-steps`].map((checker) => [checker, unjudgedRules(rules)] as const),
  ),
  ...['raft-partial', 'server-logs', RAFT_MESSAGES].map((checker) => [checker, unjudgedRules(OF_RAFT)] as const),
  [QUORUM_MESSAGES, unjudgedRules({})],
]);

const WAYS_OUT: ReadonlyMap<string, string> = new Map([
  ['steady-service', 'try --nemesis partition:duration=1m'],
  ['healed-majority', 'try longer faults'],
  ['membership', 'try --nemesis membership'],
]);

/** These checks confirm nothing in a run in which no fault took effect. */
const NEEDS_FAULT: ReadonlyMap<string, string> = new Map([
  ['availability', 'no fault took effect; choose one with --nemesis'],
  ['steady-service', NEEDS_LONG_FAULT],
]);

/** The properties that a check has judged in a run, or would have judged. */
export function claimsOf(check: Check, run: JudgedRun): readonly Claim[] {
  const { checker, properties = [] } = check;
  const claims = properties.length > 0 ? properties : defaultClaimsOf(check);
  if (checker === 'reported-status') return polledClaims(check, claims, run);
  const lacks = hadFault(run) ? undefined : NEEDS_FAULT.get(checker);
  const wayOut = WAYS_OUT.get(checker);
  return claims.map((each) => ({ ...each, ...(lacks && claim(each, 0, 'run', lacks)), wayOut }));
}

function defaultClaimsOf(check: Check): readonly Claim[] {
  const { checker, verdict, summary } = check;
  if (OF_THE_TEST.includes(checker)) return [];
  const isOfSteps = checker.endsWith('-steps');
  const hasJudged = verdict !== 'unknown' && checkLabelOf(check) !== 'not-judged' && summary !== '';
  // A user's check may have the name of a built-in one, which would have returned properties with its verdict.
  if (hasJudged && (OF_WORKLOAD_CHECKS.has(checker) || isOfSteps)) return [plainClaim(check)];
  return DEFAULT_CLAIMS.get(checker) ?? (isOfSteps ? unjudgedRules({}) : [plainClaim(check)]);
}

function hadFault({ counts }: JudgedRun): boolean {
  return Object.values(counts?.faults ?? {}).some(({ confirmed }) => confirmed > 0);
}

/** For a check that names no property: one with the check's own name. */
export function plainClaim({ checker }: Check): Claim {
  const property = { name: checker, statement: `The check ${checker} finds no violation.` };
  return claim(property, 1, 'run');
}

export function isBuiltInCheck(checker: string): boolean {
  return DEFAULT_CLAIMS.has(checker) || OF_THE_TEST.includes(checker);
}
