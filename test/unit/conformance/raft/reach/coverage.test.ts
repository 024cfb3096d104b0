import { describe, expect, it } from 'vitest';
import { tracedRaft } from '../../../../../spec/raft/traced.js';
import type { OUTCOME_COVERAGE } from '../../../../../src/conformance/raft/reach/outcomes.js';
import { COVERAGE_POINTS, type CoverageKey } from '../../../../../src/conformance/raft/reach/points.js';
import type { STATE_COVERAGE } from '../../../../../src/conformance/raft/reach/states.js';
import { TermCoverage } from '../../../../../src/conformance/raft/reach/terms.js';
import type { CoverageClass } from '../../../../../src/core/contracts/coverage.js';
import {
  type Assumed,
  accepts,
  answersVote,
  applies,
  asksVote,
  become,
  commits,
  E1,
  E2,
  enters,
  entriesAfter,
  eventsOf,
  installed,
  judgeEvents,
  LEGAL,
  rejects,
  snapshot,
  votes,
} from '../judge-steps.js';
import { append, durable, entry, init, type Line, NODES, receive, send } from '../trace.js';

const E3 = entry(1, 12);
const E4 = entry(1, 13);
const OF_TERM_2 = entry(2, 0);

/** n2 campaigns in term 2, and asks n3. */
const campaigns: readonly Line[] = [
  become.candidate('n2', 2),
  votes('n2', 2, 'n2'),
  durable('n2', 2, 'n2', 2),
  send('n2', 'n3', asksVote(2, 2, 1)),
];
/** n3 votes for n2. */
const n3Votes: readonly Line[] = [
  receive('n3', 'n2', asksVote(2, 2, 1)),
  enters('n3', 2),
  votes('n3', 2, 'n2'),
  durable('n3', 2, 'n2', 0),
  send('n3', 'n2', answersVote(2, true)),
];
const wins: readonly Line[] = [
  ...campaigns,
  ...n3Votes,
  receive('n2', 'n3', answersVote(2, true)),
  become.leader('n2', 2, 'n2', 'n3'),
  append('n2', 2, 3, OF_TERM_2),
];
/** n2 wins, and learns that n3 has all its entries except the one of term 2. */
const former: readonly Line[] = [...wins, durable('n2', 2, 'n2', 3), receive('n2', 'n3', accepts(2, 2))];
/** n2 learns that all its entries are committed. */
const learns: readonly Line[] = [receive('n2', 'n1', entriesAfter(1, 2, 1, [], 2)), commits('n2', 1, 2)];
const compacts = (node: string, index: number): Line => [node, { name: 'Compact', index, term: 1 }];
const installs = (index: number, ...log: { term: number; digest: number }[]): Line => [
  'n2',
  { name: 'InstallSnapshot', index, term: 1, log },
];
/** n3 asks n2 for its vote. n2 enters the term and answers. */
const asked = (request: ReturnType<typeof asksVote>, granted: boolean): Line[] => [
  receive('n2', 'n3', request),
  enters('n2', request.term),
  ...(granted ? [votes('n2', request.term, 'n3'), durable('n2', request.term, 'n3', 2)] : []),
  send('n2', 'n3', answersVote(request.term, granted)),
];
/** n1 has these entries after its committed ones, and then receives an entry from n2, the leader of term 2. */
const overwritten = (...behind: { term: number; digest: number }[]): Line[] => [
  ...wins,
  ...(behind.length > 0 ? [append('n1', 1, 3, ...behind)] : []),
  receive('n1', 'n2', entriesAfter(2, 2, 1, [OF_TERM_2])),
  enters('n1', 2),
  become.follower('n1', 2, 'n2'),
  append('n1', 2, 3, OF_TERM_2),
];
/** A configuration without n1, which leads term 1. */
const configuration = { voters: ['n2', 'n3'] };
const removal = { ...E3, configuration };
const joint = { ...E3, configuration: { voters: NODES, next: configuration.voters } };
const restart = (over: object): Line => init('n2', { term: 1, votedFor: 'n1', log: [E1, E2], ...over });
const stepsDown = become.follower('n1', 1, null);
const voteOf = (term: number, node: string): Line[] => [
  // n3 is still in term 0.
  ...(node === 'n3' && term === 2 ? [receive('n3', 'n1', answersVote(1, false)), enters('n3', 1)] : []),
  become.candidate(node, term),
  votes(node, term, node),
];
const n2Appends = (added: typeof E3): Line[] => [
  receive('n2', 'n1', entriesAfter(1, 2, 1, [added])),
  append('n2', 1, 3, added),
];

interface Case {
  /** Lines that reach the coverage point once after the legal beginning. */
  readonly reaches: readonly Line[];
  /** Similar lines that do not reach it. */
  readonly misses: readonly Line[];
  readonly assumed?: Assumed;
}

const PRE_VOTE = { assumed: { preVote: true } };

/** The type requires a case for each coverage point. */
const CASES: Record<keyof typeof OUTCOME_COVERAGE | keyof typeof STATE_COVERAGE, Case> = {
  jointElection: { reaches: [...n2Appends(joint), ...wins], misses: [...n2Appends(removal), ...wins] },
  changeUndone: { reaches: overwritten(removal), misses: overwritten(E3) },
  leaderRemoved: {
    reaches: [append('n1', 1, 3, removal), commits('n1', 1, 3, true), stepsDown],
    misses: [append('n1', 1, 3, removal), stepsDown],
  },
  snapshotConfigures: {
    reaches: [
      receive('n2', 'n1', snapshot(1, 3, 1, { configuration })),
      ['n2', { name: 'InstallSnapshot', index: 3, term: 1, log: [], configuration }],
    ],
    misses: [receive('n2', 'n1', snapshot(1, 3, 1)), installs(3)],
  },
  returnsEmpty: { reaches: [init('n2', { joinedIndex: 3 })], misses: [restart({})] },
  voteGranted: {
    reaches: [...campaigns, ...n3Votes],
    misses: [...campaigns, receive('n3', 'n2', asksVote(2, 2, 1)), send('n3', 'n2', answersVote(0, false))],
  },
  voteGrantedAgain: {
    reaches: [...campaigns, ...n3Votes, receive('n3', 'n2', asksVote(2, 2, 1)), send('n3', 'n2', answersVote(2, true))],
    misses: [...campaigns, ...n3Votes],
  },
  voteGrantedShorter: { reaches: asked(asksVote(3, 1, 2), true), misses: asked(asksVote(3, 2, 2), true) },
  voteLowerTerm: {
    reaches: [receive('n2', 'n3', asksVote(0, 2, 0)), send('n2', 'n3', answersVote(1, false))],
    misses: [receive('n2', 'n3', asksVote(1, 2, 1)), send('n2', 'n3', answersVote(1, false))],
  },
  voteTaken: {
    reaches: [receive('n2', 'n3', asksVote(1, 2, 1)), send('n2', 'n3', answersVote(1, false))],
    misses: [receive('n2', 'n1', asksVote(1, 2, 1)), send('n2', 'n1', answersVote(1, true))],
  },
  voteOlderLog: { reaches: asked(asksVote(2, 2, 0), false), misses: asked(asksVote(2, 1, 1), false) },
  voteLongerOlderLog: { reaches: asked(asksVote(2, 3, 0), false), misses: asked(asksVote(2, 2, 0), false) },
  voteShorterLog: { reaches: asked(asksVote(2, 1, 1), false), misses: asked(asksVote(2, 2, 1), true) },
  voteIgnored: {
    reaches: [receive('n2', 'n3', asksVote(2, 2, 1)), send('n2', 'n3', answersVote(1, false))],
    misses: asked(asksVote(2, 1, 1), false),
  },
  preVoteGranted: {
    reaches: [receive('n2', 'n3', asksVote(2, 2, 1, true)), send('n2', 'n3', answersVote(2, true, true))],
    misses: [receive('n2', 'n3', asksVote(2, 2, 1, true)), send('n2', 'n3', answersVote(1, false, true))],
    ...PRE_VOTE,
  },
  preVoteLowerTerm: {
    reaches: [receive('n2', 'n3', asksVote(1, 2, 1, true)), send('n2', 'n3', answersVote(1, false, true))],
    misses: [receive('n2', 'n3', asksVote(2, 2, 1, true)), send('n2', 'n3', answersVote(1, false, true))],
    ...PRE_VOTE,
  },
  preVoteStaleLog: {
    reaches: [receive('n2', 'n3', asksVote(2, 1, 1, true)), send('n2', 'n3', answersVote(1, false, true))],
    misses: [receive('n2', 'n3', asksVote(2, 2, 1, true)), send('n2', 'n3', answersVote(1, false, true))],
    ...PRE_VOTE,
  },
  preVoteIgnored: {
    reaches: [receive('n2', 'n3', asksVote(2, 2, 1, true)), send('n2', 'n3', answersVote(1, false, true))],
    misses: [receive('n2', 'n3', asksVote(2, 1, 1, true)), send('n2', 'n3', answersVote(1, false, true))],
    ...PRE_VOTE,
  },
  grantCounted: {
    reaches: [...campaigns, receive('n2', 'n3', answersVote(2, true))],
    misses: [...campaigns, receive('n2', 'n3', answersVote(1, true))],
  },
  grantRepeated: {
    reaches: [...campaigns, receive('n2', 'n3', answersVote(2, true)), receive('n2', 'n3', answersVote(2, true))],
    misses: [...campaigns, receive('n2', 'n3', answersVote(2, true)), receive('n2', 'n1', answersVote(2, true))],
  },
  grantLate: {
    reaches: [...wins, receive('n2', 'n1', answersVote(2, true))],
    misses: [...wins, receive('n2', 'n1', answersVote(2, false))],
  },
  refusalHeard: {
    reaches: [...campaigns, receive('n2', 'n1', answersVote(2, false))],
    misses: [...campaigns, receive('n2', 'n1', answersVote(1, false))],
  },
  electionTimedOut: { reaches: [...campaigns, become.candidate('n2', 3)], misses: wins },
  electionLostToTerm: {
    reaches: [...campaigns, receive('n2', 'n1', answersVote(3, false)), enters('n2', 3)],
    misses: [receive('n2', 'n1', answersVote(3, false)), enters('n2', 3)],
  },
  electionLostToLeader: {
    reaches: [...campaigns, receive('n2', 'n3', entriesAfter(2, 0, 0, [])), become.follower('n2', 2, 'n3')],
    misses: [
      ...campaigns,
      receive('n2', 'n3', entriesAfter(3, 0, 0, [])),
      enters('n2', 3),
      become.follower('n2', 3, 'n3'),
    ],
  },
  preElectionTimedOut: {
    reaches: [become.preCandidate('n2', 1), become.preCandidate('n2', 1)],
    misses: [become.preCandidate('n2', 1), receive('n2', 'n3', answersVote(2, true, true)), become.candidate('n2', 2)],
    ...PRE_VOTE,
  },
  leaderDeposed: { reaches: [receive('n1', 'n2', answersVote(2, false)), enters('n1', 2)], misses: [stepsDown] },
  leaderStepsDown: {
    reaches: [stepsDown],
    misses: [receive('n1', 'n2', answersVote(2, false)), enters('n1', 2), become.follower('n1', 2, null)],
  },
  appended: {
    reaches: [receive('n2', 'n1', entriesAfter(1, 2, 1, [E3])), append('n2', 1, 3, E3)],
    misses: [receive('n2', 'n1', entriesAfter(1, 1, 1, [E2, E3])), append('n2', 1, 3, E3)],
  },
  overlapped: {
    reaches: [receive('n2', 'n1', entriesAfter(1, 1, 1, [E2, E3])), append('n2', 1, 3, E3)],
    misses: [receive('n2', 'n1', entriesAfter(1, 2, 1, [E3])), append('n2', 1, 3, E3)],
  },
  repeated: {
    reaches: [receive('n2', 'n1', entriesAfter(1, 1, 1, [E2]))],
    misses: [receive('n2', 'n1', entriesAfter(1, 0, 0, [E1]))],
  },
  outrun: {
    reaches: [receive('n2', 'n1', entriesAfter(1, 0, 0, [E1]))],
    misses: [receive('n2', 'n1', entriesAfter(1, 1, 1, [E2]))],
  },
  truncated: { reaches: overwritten(E3), misses: overwritten() },
  shortened: { reaches: overwritten(E3, E4), misses: overwritten(E3) },
  heartbeat: {
    reaches: [receive('n2', 'n1', entriesAfter(1, 2, 1, []))],
    misses: [receive('n2', 'n1', entriesAfter(1, 1, 1, []))],
  },
  heartbeatBefore: {
    reaches: [receive('n2', 'n1', entriesAfter(1, 1, 1, []))],
    misses: [receive('n2', 'n1', entriesAfter(1, 2, 1, []))],
  },
  behindSnapshot: {
    reaches: [compacts('n2', 1), receive('n2', 'n1', entriesAfter(1, 0, 0, [E1, E2]))],
    misses: [compacts('n2', 1), receive('n2', 'n1', entriesAfter(1, 1, 1, [E2]))],
  },
  rejectedLowerTerm: {
    reaches: [...wins, receive('n2', 'n1', entriesAfter(1, 2, 1, []))],
    misses: [...wins, receive('n3', 'n2', entriesAfter(2, 3, 2, []))],
  },
  rejectedShortLog: {
    reaches: [receive('n2', 'n1', entriesAfter(1, 3, 1, []))],
    misses: [receive('n2', 'n1', entriesAfter(1, 2, 1, []))],
  },
  rejectedOtherTerm: {
    reaches: [receive('n2', 'n3', entriesAfter(2, 2, 2, [])), enters('n2', 2)],
    misses: [receive('n2', 'n3', entriesAfter(2, 3, 2, [])), enters('n2', 2)],
  },
  commitFollowed: {
    reaches: [receive('n2', 'n1', entriesAfter(1, 2, 1, [], 2)), commits('n2', 1, 2)],
    misses: [receive('n2', 'n1', entriesAfter(1, 2, 1, [], 1))],
  },
  commitLimited: {
    reaches: [receive('n2', 'n1', entriesAfter(1, 2, 1, [], 3)), commits('n2', 1, 2)],
    misses: [receive('n2', 'n1', entriesAfter(1, 2, 1, [], 2)), commits('n2', 1, 2)],
  },
  ackAdvanced: { reaches: [receive('n1', 'n3', accepts(1, 1))], misses: [receive('n1', 'n2', accepts(1, 1))] },
  ackRepeated: { reaches: [receive('n1', 'n2', accepts(1, 1))], misses: [receive('n1', 'n3', accepts(1, 1))] },
  ackRejected: { reaches: [receive('n1', 'n3', rejects(1, 2, 0, 1))], misses: [receive('n1', 'n3', accepts(1, 1))] },
  ackFormerTerm: {
    reaches: [...wins, receive('n2', 'n1', accepts(1, 2))],
    misses: [receive('n1', 'n2', accepts(1, 2))],
  },
  committedOwn: {
    reaches: [
      append('n1', 1, 3, E3),
      durable('n1', 1, 'n1', 3),
      receive('n1', 'n2', accepts(1, 3)),
      commits('n1', 1, 3, true),
    ],
    misses: [...wins, durable('n2', 2, 'n2', 3), receive('n2', 'n3', accepts(2, 3)), commits('n2', 2, 3, true)],
  },
  committedFormer: {
    reaches: [...wins, durable('n2', 2, 'n2', 3), receive('n2', 'n3', accepts(2, 3)), commits('n2', 2, 3, true)],
    misses: [
      append('n1', 1, 3, E3),
      durable('n1', 1, 'n1', 3),
      receive('n1', 'n2', accepts(1, 3)),
      commits('n1', 1, 3, true),
    ],
  },
  snapshotKeepsSuffix: {
    reaches: [
      receive('n2', 'n1', entriesAfter(1, 2, 1, [E3])),
      append('n2', 1, 3, E3),
      receive('n2', 'n1', snapshot(1, 2, 1)),
      installs(2, E3),
    ],
    misses: [receive('n2', 'n1', snapshot(1, 2, 1)), installs(2)],
  },
  snapshotDropsLog: {
    reaches: [receive('n2', 'n1', snapshot(1, 9, 1)), installs(9)],
    misses: [
      receive('n2', 'n1', entriesAfter(1, 2, 1, [E3])),
      append('n2', 1, 3, E3),
      receive('n2', 'n1', snapshot(1, 2, 1)),
      installs(2, E3),
    ],
  },
  snapshotOld: { reaches: [receive('n2', 'n1', snapshot(1, 1, 1))], misses: [receive('n2', 'n1', snapshot(1, 2, 1))] },
  snapshotPiece: {
    reaches: [receive('n2', 'n1', snapshot(1, 2, 1, { done: false }))],
    misses: [receive('n2', 'n1', snapshot(1, 2, 1))],
  },
  snapshotPieceUnfit: {
    reaches: [receive('n2', 'n1', snapshot(1, 2, 1, { offset: 3 }))],
    misses: [receive('n2', 'n1', snapshot(1, 2, 1))],
  },
  snapshotRejected: {
    reaches: [...wins, receive('n2', 'n1', snapshot(1, 2, 1))],
    misses: [...wins, receive('n3', 'n2', snapshot(2, 2, 1))],
  },
  restartWhole: { reaches: [restart({})], misses: [restart({ log: [E1] })] },
  restartShort: { reaches: [restart({ log: [E1] })], misses: [restart({})] },
  restartForgets: { reaches: [restart({ votedFor: null })], misses: [restart({})] },
  restartVoted: { reaches: [restart({})], misses: [restart({ votedFor: null })] },
  restartFromSnapshot: {
    reaches: [restart({ snapshotIndex: 1, snapshotTerm: 1, log: [E2] })],
    misses: [restart({})],
  },
  leaderChange: { reaches: wins, misses: campaigns },
  splitVote: {
    reaches: [...voteOf(2, 'n2'), ...voteOf(2, 'n3'), ...voteOf(3, 'n2')],
    misses: [
      ...voteOf(2, 'n3'),
      ...campaigns,
      receive('n1', 'n2', asksVote(2, 2, 1)),
      enters('n1', 2),
      votes('n1', 2, 'n2'),
      ...voteOf(3, 'n3'),
    ],
  },
  twoLeaders: {
    reaches: [...wins, send('n1', 'n2', entriesAfter(1, 2, 1, [], 2))],
    misses: [...wins, init('n1', { term: 1, votedFor: 'n1', log: [E1, E2] })],
  },
  oneShort: {
    reaches: [...campaigns, become.candidate('n2', 3)],
    misses: [...campaigns, receive('n2', 'n3', answersVote(2, true)), become.candidate('n2', 3)],
  },
  staleCandidate: { reaches: voteOf(2, 'n3'), misses: voteOf(2, 'n2') },
  askedInLedTerm: {
    reaches: [receive('n2', 'n3', asksVote(1, 2, 1))],
    misses: [receive('n2', 'n3', asksVote(2, 2, 1))],
  },
  uncommittedSuffix: { reaches: [append('n1', 1, 3, E3), stepsDown], misses: [stepsDown] },
  commitUntold: {
    reaches: [stepsDown],
    misses: [send('n1', 'n2', entriesAfter(1, 2, 1, [], 2)), stepsDown],
  },
  formerOnMajority: {
    reaches: [...wins, durable('n2', 2, 'n2', 3), receive('n2', 'n3', accepts(2, 2))],
    misses: [...wins, durable('n2', 2, 'n2', 3), receive('n2', 'n3', accepts(2, 3))],
  },
  commitBeyondVerified: {
    reaches: [receive('n2', 'n1', entriesAfter(1, 1, 1, [], 2))],
    misses: [receive('n2', 'n1', entriesAfter(1, 1, 1, [], 1))],
  },
  leaderUnsynced: {
    reaches: [append('n1', 1, 3, E3), receive('n1', 'n2', accepts(1, 3))],
    misses: [append('n1', 1, 3, E3), durable('n1', 1, 'n1', 3), receive('n1', 'n2', accepts(1, 3))],
  },
  followerBehindSnapshot: {
    reaches: [send('n1', 'n3', snapshot(1, 1, 1, { done: false }))],
    misses: [send('n1', 'n3', snapshot(1, 1, 1, { offset: 5 }))],
  },
  compactedVoter: {
    reaches: [
      receive('n2', 'n1', entriesAfter(1, 2, 1, [], 2)),
      commits('n2', 1, 2),
      applies('n2', 2, E2),
      compacts('n2', 2),
      receive('n2', 'n3', asksVote(2, 2, 1)),
    ],
    misses: [compacts('n2', 1), receive('n2', 'n3', asksVote(2, 2, 1))],
  },
};

/** Large enough that the times of different nodes can be compared. */
const STEP_US = 20_000;

async function timesOf(key: CoverageKey, lines: readonly Line[], assumed?: Assumed): Promise<number> {
  const { kind, name, when }: CoverageClass & { readonly when?: string } = COVERAGE_POINTS[key];
  const { coverage } = await judgeEvents(eventsOf(lines, STEP_US), assumed);
  const found = coverage?.find((reached) => reached.kind === kind && reached.name === name);
  // Coverage points of optional features are listed only if they were reached.
  if (found === undefined && when !== 'seen') throw new Error(`no ${kind} ${name}`);
  return found?.times ?? 0;
}

describe('the coverage of a trace', () => {
  it.for(Object.entries(CASES) as [keyof typeof CASES, Case][])(
    'counts %s if a trace reaches it, and not if it comes close',
    async ([key, { reaches, misses, assumed }]) => {
      const before = await timesOf(key, LEGAL, assumed);
      expect((await timesOf(key, [...LEGAL, ...reaches], assumed)) - before).toBe(1);
      expect((await timesOf(key, [...LEGAL, ...misses], assumed)) - before).toBe(0);
    },
  );

  it.each<[which: string, key: CoverageKey, times: number, lines: readonly Line[], assumed?: Assumed]>([
    ...(
      [
        ['learns about a later term', [receive('n1', 'n2', answersVote(2, false)), enters('n1', 2)]],
        ['campaigns', [become.candidate('n1', 2)]],
        ['asks for pre-votes', [become.preCandidate('n1', 1)]],
        ['restarts', [init('n1', { term: 1, votedFor: 'n1', log: [E1, E2, E3] })]],
      ] as const
    ).flatMap(([how, lines]): [string, CoverageKey, number, readonly Line[]][] => [
      [`a leadership that ends when the node ${how}`, 'uncommittedSuffix', 1, [append('n1', 1, 3, E3), ...lines]],
      [
        `a leadership once, even if the node ${how} after it`,
        'uncommittedSuffix',
        1,
        [append('n1', 1, 3, E3), stepsDown, ...lines],
      ],
    ]),
    [
      'a restart with the complete log, partly in a snapshot',
      'restartWhole',
      1,
      [restart({ snapshotIndex: 1, snapshotTerm: 1, log: [E2] })],
    ],
    [
      'a restart with a shorter log after its snapshot',
      'restartShort',
      1,
      [restart({ snapshotIndex: 1, snapshotTerm: 1, log: [] })],
    ],
    ['a restart with an earlier term', 'restartForgets', 1, [restart({ term: 0, votedFor: 'n3' })]],
    ['no lost vote if the term is later', 'restartForgets', 0, [restart({ term: 2, votedFor: null })]],
    ['no lost vote if there was none', 'restartForgets', 0, [init('n3', { votedFor: null })]],
    ['an earlier entry on a majority once', 'formerOnMajority', 1, [...former, receive('n2', 'n1', accepts(2, 2))]],
    ['no earlier entry on a majority if it is committed', 'formerOnMajority', 0, [...learns, ...former]],
    [
      'no earlier entry on a majority if a majority has only committed ones',
      'formerOnMajority',
      0,
      [...wins, durable('n2', 2, 'n2', 3), receive('n2', 'n3', accepts(2, 1))],
    ],
    ['no leader change without a second leader', 'leaderChange', 0, []],
    ['no unsent commit if nothing is committed', 'commitUntold', 0, [...wins, become.follower('n2', 2, null)]],
    [
      'a candidacy that ends in a pre-candidacy',
      'electionTimedOut',
      1,
      [...campaigns, become.preCandidate('n2', 2)],
      { preVote: true },
    ],
    [
      'no follower that has entered a later term since',
      'askedInLedTerm',
      0,
      [receive('n2', 'n3', asksVote(2, 1, 1)), enters('n2', 2), receive('n2', 'n3', asksVote(2, 1, 1))],
    ],
    [
      'no follower that has asked for pre-votes since',
      'askedInLedTerm',
      0,
      [become.preCandidate('n2', 1), receive('n2', 'n3', asksVote(1, 2, 1))],
      { preVote: true },
    ],
    [
      'no split vote in a term with a leader that only a follower shows',
      'splitVote',
      0,
      [
        ...voteOf(2, 'n2'),
        ...voteOf(2, 'n3'),
        receive('n3', 'n1', entriesAfter(2, 0, 0, [])),
        become.follower('n3', 2, 'n1'),
        ...voteOf(3, 'n2'),
      ],
    ],
    [
      'a split vote in a term that ended before a restart',
      'splitVote',
      1,
      [...voteOf(2, 'n2'), ...voteOf(2, 'n3'), init('n1', { term: 3, log: [E1, E2] })],
    ],
    [
      'a split vote in a term in which a candidate gave up',
      'splitVote',
      1,
      [...voteOf(2, 'n2'), ...voteOf(2, 'n3'), become.follower('n3', 2, null), ...voteOf(3, 'n2')],
    ],
  ])('counts %s', async (_, key, times, lines, assumed) => {
    expect((await timesOf(key, [...LEGAL, ...lines], assumed)) - (await timesOf(key, LEGAL, assumed))).toBe(times);
  });

  it('has no action that the specification lacks', async () => {
    const { actions, handlers } = tracedRaft({ servers: 3, preVote: true });
    const { coverage = [] } = await judgeEvents(eventsOf(LEGAL, STEP_US), { preVote: true });
    const listed = coverage.filter(({ kind }) => kind === 'action').map(({ name }) => name);
    expect(listed).toContain('StepDown');
    expect([...actions, ...handlers].map(({ name }) => name)).toEqual(expect.arrayContaining(listed));
  });

  it('counts the actions', async () => {
    const { coverage } = await judgeEvents(
      eventsOf([...overwritten(E3), restart({})].toSpliced(0, 0, ...LEGAL), STEP_US),
    );
    const counts = Object.fromEntries(
      (coverage ?? []).filter(({ kind }) => kind === 'action').map(({ name, times }) => [name, times]),
    );
    expect(counts).toEqual({
      Restart: 1,
      RequestVote: 2,
      BecomeLeader: 2,
      ClientRequest: 4,
      AdvanceCommitIndex: 2,
      AppendEntries: 2,
      UpdateTerm: 3,
      HandleRequestVoteRequest: 2,
      HandleRequestVoteResponse: 2,
      RejectAppendEntriesRequest: 0,
      AcceptAppendEntriesRequest: 3,
      HandleAppendEntriesResponse: 2,
      StepDown: 0,
      Apply: 3,
      Durable: 8,
      TakeSnapshot: 0,
      Compact: 0,
      InstallSnapshot: 0,
      IgnoreVoteRequest: 0,
      SendSnapshot: 0,
      RejectSnapshot: 0,
      HandleInstallSnapshotResponse: 0,
    });
  });

  it.each<[name: string, lines: readonly Line[], assumed?: Assumed]>([
    ['IgnoreVoteRequest', CASES.voteIgnored.reaches],
    ['HandlePreVoteRequest', CASES.preVoteGranted.reaches, { preVote: true }],
    ['HandlePreVoteResponse', CASES.preElectionTimedOut.misses, { preVote: true }],
    ['StepDown', [stepsDown]],
    ['Compact', [compacts('n2', 1)]],
    ['TakeSnapshot', [['n2', { name: 'TakeSnapshot', index: 1, term: 1 }]]],
    ['SendSnapshot', [send('n1', 'n3', snapshot(1, 1, 1))]],
    ['InstallSnapshot', CASES.snapshotDropsLog.reaches],
    ['RejectSnapshot', CASES.snapshotRejected.reaches],
    ['HandleInstallSnapshotResponse', [receive('n1', 'n3', installed(1, 1))]],
    ['RejectAppendEntriesRequest', CASES.rejectedShortLog.reaches],
    ['ReadRequest', [['n1', { name: 'ReadRequest', term: 1, read: 1, readIndex: 2, round: 2 }]]],
    ['LeaseRead', [['n1', { name: 'ServeRead', term: 1, how: 'lease', reads: [1], index: 2 }]]],
    ['ReadIndex', [['n1', { name: 'ServeRead', term: 1, how: 'read-index', reads: [1], index: 2 }]]],
    ['FollowerRead', [['n2', { name: 'ServeRead', term: 1, how: 'follower', reads: [1], index: 1 }]]],
    ['PreVote', [become.preCandidate('n2', 1)], { preVote: true }],
  ])('counts %s once', async (name, lines, assumed) => {
    const { coverage } = await judgeEvents(eventsOf([...LEGAL, ...lines], STEP_US), assumed);
    expect(coverage?.find((reached) => reached.kind === 'action' && reached.name === name)?.times).toBe(1);
  });

  it('lists each class once, and none that the options of the system exclude', async () => {
    const names = Object.values(COVERAGE_POINTS).map(({ kind, name }) => `${kind} ${name}`);
    expect(new Set(names).size).toBe(names.length);
    const listed = async (assumed: Assumed) =>
      (await judgeEvents(eventsOf(LEGAL, STEP_US), assumed)).coverage?.map(({ name }) => name);
    expect(await listed({ preVote: true })).toContain('pre-vote granted');
    expect(await listed({ preVote: false })).not.toContain('pre-vote granted');
    expect(await listed({})).not.toContain('ReadIndex');
    expect(await listed({ stickToLeader: false })).not.toContain(COVERAGE_POINTS.voteIgnored.name);
  });

  it("does not depend on the order in which nodes' traces are read", async () => {
    const all = [...LEGAL, ...overwritten(E3, E4), ...voteOf(3, 'n1'), ...voteOf(3, 'n3'), ...voteOf(4, 'n1')];
    const events = eventsOf(all, STEP_US);
    const together = (await judgeEvents(events)).coverage;
    for (const key of ['splitVote', 'twoLeaders', 'staleCandidate', 'leaderChange'] as const) {
      expect(together?.find(({ name }) => name === COVERAGE_POINTS[key].name)?.times, key).toBeGreaterThan(0);
    }
    for (const order of [NODES, NODES.toReversed(), ['n2', 'n3', 'n1']]) {
      const apart = order.flatMap((node) => events.filter((event) => event.node === node));
      expect((await judgeEvents(apart)).coverage, order.join()).toEqual(together);
    }
  });

  it('requires no class of a cluster of two nodes', async () => {
    const lone = NODES.slice(0, 2);
    const { coverage } = await judgeEvents(
      eventsOf(
        LEGAL.filter(([node]) => lone.includes(node)),
        STEP_US,
      ),
      {},
      lone,
    );
    expect(coverage?.filter(({ rarity }) => rarity !== undefined)).toEqual([]);
  });
});

describe('the kept terms', () => {
  const split = (terms: TermCoverage, term: number) => {
    terms.vote(term, 'n1', 'n1');
    terms.vote(term, 'n2', 'n2');
  };

  it('are few; a forgotten term counts if all nodes have left it', () => {
    const terms = new TermCoverage(3);
    for (let term = 1; term <= 5000; term++) {
      for (const position of [0, 1, 2]) terms.enters(position, term);
      split(terms, term);
    }
    terms.conclude();
    expect(terms.splitVotes).toBe(4999);
  });

  it('do not count if they are forgotten before all nodes have left them', () => {
    const terms = new TermCoverage(3);
    for (let term = 1; term <= 1500; term++) {
      for (const position of [0, 1]) terms.enters(position, term);
      split(terms, term);
    }
    terms.led(3);
    terms.conclude();
    expect(terms.splitVotes).toBe(1500 - 512 - 1);
  });

  it('have no split vote while votes may still arrive, or if a candidate had a majority', () => {
    const terms = new TermCoverage(3);
    terms.enters(0, 1);
    split(terms, 1);
    terms.vote(1, 'n3', 'n2');
    terms.enters(0, 2);
    split(terms, 2);
    terms.conclude();
    expect(terms.splitVotes).toBe(0);
  });
});
