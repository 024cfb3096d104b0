import { describe, expect, it } from 'vitest';
import { checkEvents } from '../../../../src/checkers/common/check-events.js';
import { crashChecker } from '../../../../src/checkers/nodes/crashes/crashes.js';
import type { CheckResult } from '../../../../src/core/contracts/checker.js';
import { MARK_REASONS, type MarkReason } from '../../../../src/core/contracts/marks.js';
import type { RunEvent } from '../../../../src/core/history/events.js';
import { propertiesOfCampaign } from '../../../../src/results/properties/table.js';
import { caveatsSection } from '../../../../src/results/report/campaign/caveats-section.js';
import { countMarked } from '../../../../src/results/verdict/caveats.js';
import { expectedEffectOf } from '../../../../src/results/verdict/expected-effects.js';
import { EXCUSE_RULES } from '../../../../src/results/verdict/reasons.js';
import { describeMarked } from '../../../../src/results/words/describe-caveats.js';
import { describeSetAside } from '../../../../src/results/words/describe-result.js';
import { huntChecks } from '../../../support/hunt-checks.js';
import { fault, judged, status } from '../../checkers/nodes/status/reports.js';
import { readAsFormat1 } from '../report/sample-campaign.js';

it.each<[string, MarkReason, string, string | undefined]>([
  ['crashes', 'bad-disk', 'cannot write "wal": input/output error', 'disk-exit'],
  ['crashes', 'bad-disk', 'record 3 does not match its checksum', undefined],
  ['crashes', 'bad-disk', 'IoError(InvalidData, "crc32 mismatch")', undefined],
  ['crashes', 'bad-disk', 'IoError(Other)', 'disk-exit'],
  ['crashes', 'bad-disk', 'cannot write the checksum: no space left on device', 'disk-exit'],
  ['crashes', 'bad-disk', 'tocommit(9) is out of range. Was the raft log corrupted?', undefined],
  ['crashes', 'bad-disk', 'exit code 1', undefined],
  ['own-assertions', 'bad-disk', 'no space left on device', undefined],
  ['crashes', 'no-member', 'this member was removed from the cluster', 'removed-exit'],
  ['crashes', 'no-member', 'removed ourself, shutting down', 'removed-exit'],
  ['crashes', 'no-member', 'the member has been permanently removed', 'removed-exit'],
  ['crashes', 'no-member', 'n2 removed from the raft group', 'removed-exit'],
  ['crashes', 'no-member', 'member "n1" was removed', 'removed-exit'],
  ['crashes', 'no-member', 'node-1 was removed by the leader', 'removed-exit'],
  ['crashes', 'no-member', 'server 10.0.0.1:2380 was removed', 'removed-exit'],
  ['crashes', 'no-member', 'member N was removed', 'removed-exit'],
  ['crashes', 'no-member', 'this node has been removed due to a configuration change', 'removed-exit'],
  ['crashes', 'no-member', 'member NODE was removed at index N', 'removed-exit'],
  ['crashes', 'no-member', 'member n1 removed, shutting down', 'removed-exit'],
  ['crashes', 'no-member', 'server-1.log was removed', undefined],
  ['crashes', 'no-member', 'server /data/wal/0001 was removed', undefined],
  ['crashes', 'no-member', 'node n1 removed /data/wal/0001.log', undefined],
  ['crashes', 'no-member', 'leader wrongly removed "committed" entries', undefined],
  ['crashes', 'no-member', 'node n1 removed and recreated its WAL', undefined],
  ['crashes', 'no-member', 'entry 7, which leader n1 removed, was committed', undefined],
  ['crashes', 'no-member', 'snapshot of node n1 was removed', undefined],
  ['crashes', 'no-member', 'snapshot NODE was removed', undefined],
  ['crashes', 'no-member', 'node 3 removed from membership', 'removed-exit'],
  ['crashes', 'no-member', 'member n1 removed: shutting down', 'removed-exit'],
  ['crashes', 'no-member', '{"msg":"member removed"}', 'removed-exit'],
  ['crashes', 'no-member', 'member etcd-1.example.com was removed', 'removed-exit'],
  ['crashes', 'no-member', 'server-1.sst was removed', undefined],
  ['crashes', 'no-member', 'node n1 removed: missing segment', undefined],
  ['crashes', 'no-member', 'data directory of this node was removed', undefined],
  ['crashes', 'no-member', 'leader wrongly removed committed entries', undefined],
  ['crashes', 'no-member', 'node n1 removed segment 12', undefined],
  ['crashes', 'no-member', 'node n1: segment was removed', undefined],
  ['crashes', 'no-member', 'server.go:12: segment was removed', undefined],
  ['crashes', 'no-member', 'cannot join the cluster', undefined],
  ['crashes', 'traitor', 'index out of range', undefined],
  ['reported-status', 'traitor', '', 'treason'],
  ['reported-status', 'unsynced', '', undefined],
  ['reported-status', 'unsynced', 'term-fell', undefined],
  ['reported-status', 'unsynced', 'committed-entries-lost', 'unsynced-entries'],
  ['reported-status', 'unacknowledged', 'committed-entries-lost', undefined],
  ['total-queue', 'unknown-dequeue', 'lost-value', 'unanswered-dequeue'],
  ['raft-safety', 'timer-fault', '', 'skewed-timer'],
])('what %s excuses as %s with the message "%s" is the expected effect %s', (checker, reason, message, effect) => {
  expect(expectedEffectOf(checker, { reason, message })).toBe(effect);
});

it('nothing that is unproven, inconclusive or known is expected', () => {
  const doubtful = MARK_REASONS.filter((reason) => EXCUSE_RULES[reason].effect !== 'excused' || reason === 'known');
  expect(doubtful.filter((reason) => expectedEffectOf('crashes', { reason, message: 'EIO, removed' }))).toEqual([]);
});

it.each([
  [true, 'wiped-member'],
  [false, undefined],
])('an empty log after a removal with wipe: %s is the expected effect %s', (wipe, effect) => {
  const log = (index: number, ...times: number[]) =>
    times.map((seconds) => status(seconds, 'n2', { commitIndex: index, lastIndex: index }));
  const removal = fault(3, 5, { kind: 'remove-member', nodes: ['n2'], wipe });
  const rows = countMarked([judged([log(9, 1, 2.9), removal, log(0, 4, 4.2)]).conclude()]);
  expect(rows.map(({ reason, expected }) => [reason, expected])).toEqual([['no-member', effect]]);
});

it.each([
  [0, [], 'removed-exit'],
  [1, [], undefined],
  [0, ['FATAL: cannot close the log'], undefined],
])(
  'the exit of a removed member with code %i after the lines %j is the expected effect %s',
  async (exitCode, lines, effect) => {
    const log = [...lines, 'stopped remote peer'];
    const crash = { kind: 'crash', timeUs: 1e6, node: 'n1', cause: 'exit', exitCode, log } as const;
    const note: RunEvent = { kind: 'note', timeUs: 1e6, text: '', excuse: 'no-member', crash };
    expect(countMarked(await checkEvents([[note]], [crashChecker()], 1000)).map(({ expected }) => expected)).toEqual([
      effect,
    ]);
  },
);

describe('an exit of n1 over a checksum', () => {
  const exitAt = (seconds: number): RunEvent => {
    const timeUs = seconds * 1e6;
    const crash = { kind: 'crash', timeUs, node: 'n1', cause: 'exit', reason: 'IoError: bad crc32', log: [] } as const;
    return { kind: 'note', timeUs, text: '', excuse: 'bad-disk', crash };
  };
  const checked = (...events: RunEvent[]) => checkEvents([events], [crashChecker()], 1000);
  const flip = (node: string, from = 3, until = 5) => fault(from, until, { kind: 'bit-flip', nodes: [node] });
  const unconfirmed = flip('n1').map((event) => ({ ...event, probe: { confirmed: false, detail: '' } }));

  it.each([
    ['is expected while n1 has a flipped bit', flip('n1'), 'disk-exit'],
    ['is a finding if n2 has the flipped bit', flip('n2'), undefined],
    ['is a finding after the bit was restored', flip('n1', 1, 2), undefined],
    ['is a finding before the bit is flipped', flip('n1', 6, 7), undefined],
    ['is a finding if no bit could be flipped', unconfirmed, undefined],
    ['is a finding on a full disk', fault(3, 5, { kind: 'disk-full', nodes: ['n1'] }), undefined],
    ['is a finding on an unreadable disk', fault(3, 5, { kind: 'disk-unreadable', nodes: ['n1'] }), undefined],
  ])('%s', async (_, events, effect) => {
    expect(countMarked(await checked(...events, exitAt(4))).map(({ expected }) => expected)).toEqual([effect]);
  });

  it('stays a finding beside an expected one with the same words', async () => {
    const { record } = await huntChecks([await checked(...flip('n1'), exitAt(4), exitAt(9))]);
    expect(describeSetAside(record)).toBe('1 finding to review. 1 exit after a disk fault, as expected.');
  });
});

describe('two exits that name a disk error, and one that does not', () => {
  const exit = { reason: 'bad-disk', kind: 'panic', story: [], operations: [] } as const;
  const marked = [
    { ...exit, title: 'n1 is full', message: 'no space left on device', times: 2 },
    { ...exit, title: 'n2 is lost', message: 'index out of range' },
  ];
  const check: CheckResult = { checker: 'crashes', verdict: 'valid', summary: '', anomalies: [], facts: {}, marked };

  it('are told apart in a run', () => {
    expect(describeMarked(check)).toEqual([
      expect.stringMatching(/^Expected because .*n1 is full/),
      expect.stringMatching(/^Not counted as a violation because .*n2 is lost/),
    ]);
  });

  it('are counted apart in a campaign, whose page links the finding', async () => {
    const { record } = await huntChecks([[check], [check]]);
    expect(describeSetAside(record)).toBe('2 findings to review. 4 exits after disk faults, as expected.');
    expect(propertiesOfCampaign(record).find(({ name }) => name === 'No crashes')).toMatchObject({
      excused: 6,
      summary: expect.stringContaining('; 2 findings to review; 4 expected effects'),
    });
    const page = caveatsSection(record.caveats, [])?.text;
    expect(page).toMatch(/id="findings".*report\.html.*n2 is lost.*id="expected".*n1 is full/s);
  });

  it('are counted apart in a campaign of an older version, which stored them all as findings', async () => {
    const { record } = await huntChecks([[check], [check]]);
    const older = readAsFormat1(
      JSON.parse(JSON.stringify(record, (name, value) => (name === 'expected' ? undefined : value))),
    );
    expect(describeSetAside(older)).toBe('2 findings to review. 4 exits after disk faults, as expected.');
    expect(propertiesOfCampaign(older)).toEqual(propertiesOfCampaign(record));
  });
});
