// The properties of consensus protocols, as far as a trace, the servers' logs or the nodes' status show them.

import { LEADER_WORDS } from '../../core/contracts/node-words.js';
import { claim, type JudgedProperty, type Property } from '../../core/contracts/property.js';
import {
  DETAILS,
  OF_CLUSTER,
  OF_MULTIRAFT,
  OF_PARALLEL_RAFT,
  OF_PBFT,
  OF_RAFT,
  OF_RAFT_MESSAGES,
} from '../../core/contracts/property-catalogue.js';
import { QUORUM_MESSAGES } from '../../core/contracts/quorum-properties.js';
import { count } from '../../core/kernel/count.js';
import { type Check, type Claim, type Claims, factOf, type JudgedRun } from './claim.js';

export const NEEDS_STEPS = "needs the nodes' steps (assay docs traces)";

const IF_RAFT = 'if the nodes run Raft, let Assay read their messages (assay docs peer-messages)';
const NEEDS_COMMIT = 'no entry was committed';
const NEEDS_CHANGE = 'the leader never changed; try --nemesis kill:target=leader';

/** The claim of a property that the rule of the same name, or one of `others`, checks. */
function ofRule<Rule extends string>(properties: Readonly<Record<Rule, Property>>) {
  return (rule: Rule, [times, unit, ifNone]: Evidence, ...others: readonly string[]): Claim => ({
    ...claim(properties[rule], times, unit, ifNone),
    brokenBy: [rule, ...others],
  });
}

type Evidence = readonly [count: number, unit: string, ifNone?: string];

const raftRule = ofRule({ ...OF_RAFT, ...OF_RAFT_MESSAGES });

/** Stands for each rule that has no property of its own. */
export function conformanceClaim(check: Check): Claim {
  return claim(OF_CLUSTER.conformance, factOf(check, 'consumed', 'taken'), 'step');
}

/**
 * The checks of a complete trace come in pairs, such as `raft-safety` and `raft-steps`. Either can break any property,
 * and each has the facts for some. For a user's implementation, one result has the facts of both.
 */
function pair(protocol: string, fact: string, claims: (check: Check) => Claim[]): Record<string, Claims> {
  const [safety, steps] = [`${protocol}-safety`, `${protocol}-steps`];
  const ofProtocol = (check: Check): Claim[] =>
    claims(check).map((each) => (fact in check.facts ? each : { ...each, lacks: undefined }));
  return {
    // This check can break conformance, but not confirm it, because it does not execute the specification.
    [safety]: (check) => [...ofProtocol(check), claim(OF_CLUSTER.conformance, 0, 'step')],
    [steps]: (check, { checks }) => {
      const isRefuted = checks.some(({ checker, verdict }) => checker === safety && verdict === 'invalid');
      const lacks = isRefuted ? `${safety} found a violation in the same steps` : undefined;
      return [...ofProtocol(check), { ...conformanceClaim(check), lacks }];
    },
  };
}

function completeRaft(check: Check): Claim[] {
  const elections = factOf(check, 'leaders');
  const entries: Evidence = [factOf(check, 'committed'), 'committed entry', NEEDS_COMMIT];
  // The first election of each group has no earlier entries to keep.
  const changes = Math.max(0, elections - (factOf(check, 'groups') || 1));
  return [
    raftRule('ElectionSafety', [elections, 'election', 'no leader was elected']),
    raftRule('LeaderAppendOnly', entries),
    raftRule('LogMatching', entries),
    raftRule('LeaderCompleteness', [changes, 'leader log', NEEDS_CHANGE]),
    raftRule('StateMachineSafety', entries),
  ];
}

function completeParallelRaft(check: Check): Claim[] {
  const rule = ofRule(OF_PARALLEL_RAFT);
  const merges = factOf(check, 'merges');
  const executions: Evidence = [factOf(check, 'executions'), 'execution', 'no entry was executed'];
  return [
    rule('ElectionSafety', [merges, 'election', 'no leader was elected']),
    rule('LeaderCompleteness', [Math.max(0, merges - 1), 'leader log', NEEDS_CHANGE]),
    rule('StateMachineSafety', executions),
    rule('ConflictsInOrder', executions),
  ];
}

function completePbft(check: Check): Claim[] {
  const rule = ofRule(OF_PBFT);
  const executed: Evidence = [factOf(check, 'executed'), 'sequence number', 'no request was executed'];
  const validity = rule('Validity', executed);
  const views = factOf(check, 'views entered');
  const checkpoints = factOf(check, 'checkpoints found stable');
  return [
    rule('Agreement', executed),
    // A forged request shows only if it contradicts a real one, or is not in the batch that the replicas agreed on.
    { ...validity, lacks: validity.lacks ?? 'signatures not recorded' },
    rule('ExactlyOnce', executed),
    rule('NewViewJustified', [views, 'accepted new view', 'the view never changed; try --nemesis kill:target=leader']),
    rule(
      'StableCheckpointCert',
      [checkpoints, 'stable checkpoint', 'no checkpoint became stable; try a longer --time-limit'],
      'CheckpointDigest',
      'InstallStable',
    ),
  ];
}

/**
 * A check of a partial trace has the facts `checked RULE`, `in part: RULE` and `not checked: RULE`.
 *
 * @param source where the steps come from: "the logs"
 * @param lacks what would show a rule of which the source shows nothing
 */
function partialRaft(source: string, lacks: string): Claims {
  return (check) => {
    const gap = 'logs without their beginning' in check.facts ? 'the beginning of a log is missing' : undefined;
    const judged = (property: keyof typeof OF_RAFT, rule: string = property): Claim => {
      const [whole, inPart] = [factOf(check, `checked ${rule}`), factOf(check, `in part: ${rule}`)];
      const isUntried = check.facts[`not checked: ${rule}`] === 'needs a step to which it applies';
      return {
        ...raftRule(property, [whole + inPart, 'step'], rule),
        lacks:
          whole > 0
            ? gap
            : inPart > 0
              ? `${source} show only a part`
              : isUntried
                ? 'no step put it to the test; run longer, and with faults'
                : lacks,
      };
    };
    const rules = (prefix: string) => Object.keys(check.facts).filter((fact) => fact.startsWith(prefix)).length;
    const checked = rules('checked ');
    // The check of messages does not list the rules that it leaves out.
    const isWhole = check.checker === 'raft-partial' && rules('not checked: ') === 0;
    const steps = checked + rules('in part: ') > 0 ? factOf(check, 'consumed', 'judged') : 0;
    return [
      judged('ElectionSafety'),
      // Where the nodes record their appends, the rule for a leader's append covers this property.
      judged('LeaderAppendOnly', check.checker === 'raft-messages' ? 'LeaderAppendOnly' : 'ClientRequest'),
      judged('LogMatching'),
      judged('LeaderCompleteness'),
      judged('StateMachineSafety'),
      {
        ...claim(OF_CLUSTER.conformance, steps, 'step'),
        lacks: isWhole ? undefined : steps > 0 ? `only ${count(checked, 'rule')} could be checked in full` : lacks,
      },
    ];
  };
}

const isOfServers = ({ facts }: Check): boolean => 'bytes between servers' in facts;

/** The check of messages names its properties itself. Its warnings are about other rules. */
export function messageClaims(check: Check, properties: readonly JudgedProperty[]): Claim[] {
  return [...properties.map((each) => ({ ...each, isBesideWarnings: true })), conformanceOfMessages(check)];
}

function conformanceOfMessages(check: Check): Claim {
  return {
    ...claim(OF_CLUSTER.conformance, factOf(check, 'judged'), 'message'),
    lacks: 'the messages show only a part',
  };
}

/** For runs that earlier releases have stored: they have the facts of a partial trace, and `not read` or `not read: RULE`. */
function serverMessages(check: Check): Claim[] {
  const { facts } = check;
  const judged = (rule: Parameters<typeof raftRule>[0], unit: string, ifNone: string): Claim => {
    const [whole, inPart] = [factOf(check, `checked ${rule}`), factOf(check, `in part: ${rule}`)];
    const unread = facts['not read'] ?? facts[`not read: ${rule}`];
    return {
      ...raftRule(rule, [whole + inPart, unit, String(unread ?? ifNone)]),
      ...(inPart > 0 && { lacks: 'the messages show only a part' }),
      isBesideWarnings: true,
    };
  };
  return [
    judged('ElectionSafety', 'election', 'no leader was elected'),
    judged('LeaderAppendOnly', 'request', NEEDS_COMMIT),
    judged('LogMatching', 'comparison', 'no entry was sent twice'),
    judged('LeaderCompleteness', 'comparison', NEEDS_CHANGE),
    judged('StateMachineSafety', 'comparison', NEEDS_CHANGE),
    judged('CommitQuorum', 'commit', 'no commit was announced while the voters were known'),
    judged('VoteOnce', 'vote', 'no node voted'),
    conformanceOfMessages(check),
  ];
}

export const PROTOCOL_CLAIMS: Readonly<Record<string, Claims>> = {
  ...pair('raft', 'leaders', completeRaft),
  ...pair('parallel-raft', 'merges', completeParallelRaft),
  ...pair('pbft', 'executed', completePbft),
  'multiraft-safety': (check) => [
    claim(OF_MULTIRAFT.ownership, factOf(check, 'answers'), 'answer', 'no client was answered'),
  ],
  'raft-partial': partialRaft('the recorded steps', 'needs more kinds of step (assay docs traces)'),
  'raft-messages': (check, run) =>
    isOfServers(check) ? serverMessages(check) : partialRaft('the messages', NEEDS_STEPS)(check, run),
  [QUORUM_MESSAGES]: (check) => [conformanceOfMessages(check)],
  'server-logs': partialRaft('the logs', NEEDS_STEPS),
};

/**
 * Polling can refute two of Raft's properties, but it misses short-lived states, so it confirms them only in part.
 * They are claimed for a system that has leaders and terms, and no other specification. Beside a complete trace of Raft,
 * polling can only refute them.
 */
export function statusClaims(check: Check, { words = LEADER_WORDS, checks }: JudgedRun): Claim[] {
  const status = claim(DETAILS.status, factOf(check, 'reports'), 'report', 'the nodes reported nothing');
  const [terms, digests] = [factOf(check, 'terms'), factOf(check, 'digestsCompared')];
  const isLikeRaft = words.leader === LEADER_WORDS.leader && words.term === LEADER_WORDS.term && terms > 0;
  const ofSteps = checks.filter(({ checker }) => checker.endsWith('-steps'));
  if (checks.some(({ checker }) => checker === QUORUM_MESSAGES)) return [status];
  if (
    !isLikeRaft ||
    ofSteps.some(
      ({ checker, properties }) =>
        checker !== 'raft-steps' || properties?.every(({ name }) => name !== OF_RAFT.ElectionSafety.name),
    )
  )
    return [status];
  const needs = checks.some(({ checker }) => Object.hasOwn(PROTOCOL_CLAIMS, checker)) ? NEEDS_STEPS : IF_RAFT;
  const unseen = (rule: keyof typeof OF_RAFT): Claim => raftRule(rule, [0, 'step', needs]);
  const polled = "only by polling the nodes' status";
  const ofRaft = [
    // The check compares leaders only if it has seen two terms, because some systems report a constant.
    {
      ...raftRule('ElectionSafety', [terms > 1 ? terms : 0, 'term'], 'two-leaders'),
      lacks: terms > 1 ? polled : NEEDS_CHANGE,
    },
    unseen('LeaderAppendOnly'),
    unseen('LogMatching'),
    unseen('LeaderCompleteness'),
    {
      ...raftRule('StateMachineSafety', [digests, 'compared digest'], 'replicas-differ'),
      lacks: digests > 0 ? polled : needs,
    },
  ];
  const isBroken = ({ brokenBy }: Claim): boolean => check.anomalies.some(({ kind }) => brokenBy?.includes(kind));
  // The check of the servers' messages knows better why a property has no evidence.
  // It also sees more leaders than polling does.
  const isSeenBetter = ({ name }: Claim): boolean =>
    name === OF_RAFT.ElectionSafety.name &&
    checks.some(({ properties }) => properties?.some((each) => each.name === name && each.evidence.count > 0));
  const isTold = (each: Claim): boolean =>
    isBroken(each) ||
    (ofSteps.length === 0 && !isSeenBetter(each) && (each.evidence.count > 0 || !checks.some(isOfServers)));
  return [...ofRaft.filter(isTold), status];
}
