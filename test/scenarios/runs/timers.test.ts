import { loadCatalogue } from 'assay';
import { describe, expect, it } from 'vitest';
import { PBFT_MUTANTS } from '../../../src/consensus/mutants/pbft.js';
import { BRIEF_RUN, ISOLATED_LEADERS } from '../../../src/consensus/mutants/raft/triggers.js';
import { type ChangedLine, runChanged } from '../../support/changed-raft.js';
import { rulesBroken, runHint, violated } from '../../support/mutants.js';
import { sized } from '../../support/nightly.js';

const QUIET = { ...BRIEF_RUN, load: { ...BRIEF_RUN.load, timeLimitMs: 2000, rate: 15 } };
const ALONE = 'partition:shape=isolate-all,duration=1500ms,interval=100ms';
const DRAW =
  '    this.electionTimeoutUs = node.random.int(node.minElectionTimeoutUs, 2 * node.minElectionTimeoutUs - 1);';
const drawn = (from: number, to: number) => `    this.electionTimeoutUs = node.random.int(${from}, ${to});`;
const HEARS = "    return node.role === 'leader' || node.nowUs - node.heardFromLeaderUs < node.minElectionTimeoutUs;";
const MAJORITY = '    return !node.isSilentSince(node.quorum.agreed(node.nowUs, lastContactUsOf));';
const TRANSFER = "      node.emit({ kind: 'set-timer', timer: TRANSFER_TIMER, afterUs: node.minElectionTimeoutUs });";
const HEARTBEAT = '    this.heartbeatUs = usFromMs(options.heartbeatMs);';

const LAPSES: readonly (readonly [rule: string, nemesis: string, change: ChangedLine])[] = [
  ['NoEarlyElection', ALONE, ['election', DRAW, drawn(80_000, 199_999)]],
  ['TimelyElection', ALONE, ['election', DRAW, drawn(100_000, 240_000)]],
  ['RandomTimeouts', ALONE, ['election', DRAW, drawn(100_000, 120_000)]],
  ['StickinessEnds', ISOLATED_LEADERS, ['election', HEARS, HEARS.replace('< ', '< 2 * ')]],
  [
    'LeaderStickiness',
    'partition:shape=bridge,duration=600ms,interval=100ms',
    [
      'election',
      '        term > node.currentTerm && !this.hearsFromLeader() && this.hasJoined() && this.isUpToDate(message);',
      '        term > node.currentTerm && this.hasJoined();',
    ],
  ],
  [
    'VotersAsked',
    ALONE,
    [
      'election',
      '    for (const peer of node.peers) node.send(peer, message);',
      '    for (const peer of node.peers.slice(1)) node.send(peer, message);',
    ],
  ],
  [
    'VotesCounted',
    ISOLATED_LEADERS,
    [
      'election',
      '    if (node.quorum.hasVotes(this.votes)) this.becomeLeader();',
      '    if (this.votes.size === 3) this.becomeLeader();',
    ],
  ],
  ['NoEarlyHeartbeat', 'none', ['raft', HEARTBEAT, HEARTBEAT.replace(';', ' / 2;')]],
  ['TimelyHeartbeat', 'none', ['raft', HEARTBEAT, HEARTBEAT.replace(';', ' * 1.5;')]],
  ['NoEarlyStepDown', ISOLATED_LEADERS, ['replication', MAJORITY, MAJORITY.replace('));', ') - 30_000);')]],
  ['TimelyStepDown', ISOLATED_LEADERS, ['replication', MAJORITY, MAJORITY.replace('));', ') + 50_000);')]],
  [
    'TransferTimeout',
    'transfer:to=isolated,duration=300ms,interval=200ms',
    ['leadership-transfer', TRANSFER, TRANSFER.replace('minElectionTimeoutUs', 'heartbeatUs')],
  ],
];

describe("Raft's timers in the simulator", () => {
  it.for(LAPSES)('a node that breaks %s is reported', async ([rule, nemesis, change]) => {
    expect(rulesBroken(await runChanged(change, { ...QUIET, nemesis }), 'raft-safety')).toContain(rule);
  });

  it('pauses and clocks with other rates are no violation, and what they explain is counted', async () => {
    const nemesis = `${ISOLATED_LEADERS},pause:duration=300ms,interval=200ms,clock:kind=rate,duration=500ms,interval=100ms`;
    const record = await runChanged(undefined, { ...QUIET, nemesis });
    const { facts } = record.checks.find(({ checker }) => checker === 'raft-safety') ?? {};
    expect(violated(record)).toEqual([]);
    expect(facts?.timersExcusedByFaults).toBeGreaterThan(0);
    expect(facts?.electionTimeouts).toBeGreaterThan(3);
  });
});

const OF_PBFT = [
  ['pbft-vc-timer-not-restarted', 'NoEarlyViewChange'],
  ['pbft-vc-timer-before-quorum', 'NoEarlyViewChange'],
  ['pbft-no-client-broadcast-fallback', 'RequestTimer'],
];

it.for(OF_PBFT.slice(0, sized(1, undefined)))('%s breaks %s', async ([name, rule]) => {
  const mutant = PBFT_MUTANTS.find((each) => each.name === name);
  if (mutant === undefined) throw new Error('no such mutant');
  const record = await runHint(await loadCatalogue(process.cwd()), 'pbft', mutant, 1);
  expect(rulesBroken(record, 'pbft-steps')).toContain(rule);
});
