import { describe, expect, it } from 'vitest';
import { withoutTraceCheckers } from '../../../src/campaign/run-request.js';
import { find, loadCatalogue } from '../../../src/catalogue/catalogue.js';
import { createRaft, DEFAULT_RAFT_OPTIONS } from '../../../src/consensus/raft/index.js';
import type { System } from '../../../src/contracts/system.js';
import { run } from '../../../src/library.js';
import { patched } from '../../../src/patches/load.js';
import type { RunRecord } from '../../../src/store/run-record.js';
import { firstFailureOf } from '../../../src/verdict/failure.js';

const all = withoutTraceCheckers(await loadCatalogue(process.cwd()));
const raft = find('system', 'raft', all.systems);

type Change = readonly [file: string, before: string, after: string];

/** A run without faults of a Raft with this change in one line. */
function runWith([file, before, after]: Change, more: Partial<System> = {}): Promise<RunRecord> {
  const patch = `--- src/consensus/${file}.ts\n@@ anywhere\n-${before}\n+${after}`;
  const core = patched({ createRaft }, 'src/consensus/raft/index.ts', patch);
  const system: System = {
    ...raft,
    node: { kind: 'hosted', create: (context) => core.createRaft({ ...context, options: DEFAULT_RAFT_OPTIONS }) },
    ...more,
  };
  const catalogue = { ...all, systems: new Map([['raft', system]]) };
  return run({ system: 'raft', nodes: 3, nemeses: [], timeLimitMs: 1000, seed: 1 }, { catalogue });
}

const BUGS: readonly (readonly [rule: string, said: RegExp, change: Change])[] = [
  [
    'unanswered-request',
    /n\d did not answer POST \/operation {"operation":{"f":"read"/,
    ['raft/reads', '    if (ready === 0) return;', '    if (ready <= 1) return;'],
  ],
  [
    'wrong-leader-named',
    /n\d led, but the status of n\d named nobody/,
    ['raft/raft', '      ...(leader !== null && { leader }),', "      ...(role === 'leader' && { leader }),"],
  ],
  [
    'failed-transfer',
    /n\d did not hand its leadership over to n\d/,
    ['raft/leadership-transfer', '    if (progress.matchIndex < node.log.lastIndex) return;', '    return;'],
  ],
  [
    'failed-change',
    /n\d has not removed n\d: transfer-in-progress/,
    [
      'raft/membership',
      "    else if (node.leadershipTransfer.isTransferring) node.reply(id, { type: 'fail', error: 'transfer-in-progress' });",
      "    else if (node.counters.transfers > 0) node.reply(id, { type: 'fail', error: 'transfer-in-progress' });",
    ],
  ],
  [
    'different-states',
    /n\d answered read k\d with (\d+, and n2 with null|null, and n\d with \d+)/,
    [
      'raft/election',
      '    node.leader = node.id;',
      "    node.leader = node.id; if (node.currentTerm > 1 && node.id === 'n2') node.machine = node.restore('');",
    ],
  ],
];

describe('a cluster at rest', () => {
  it.for(BUGS)('shows %s, which the run under load does not', async ([rule, said, change]) => {
    const record = await runWith(change);
    expect(firstFailureOf(record)).toEqual({ checker: 'at-rest', rule });
    expect(record.narrative.join(' ')).toMatch(said);

    const unpromised = await runWith(change, { atRestMs: () => undefined });
    expect(unpromised.verdict).toBe('valid');
    expect(unpromised.counts).toEqual(record.counts);
  });

  it('shows nothing if it is correct', async () => {
    const line = '    if (ready === 0) return;';
    expect((await runWith(['raft/reads', line, `${line} `])).verdict).toBe('valid');
  });

  it('of PBFT is not asked by clients that send late copies, which replicas may ignore', () => {
    const pbft = find('system', 'pbft', all.systems);
    const promised = (lateDuplicates: string) => pbft.atRestMs?.(pbft.options.parse({ lateDuplicates }));
    expect([promised('false'), promised('true')]).toEqual([1000, undefined]);
  });
});
