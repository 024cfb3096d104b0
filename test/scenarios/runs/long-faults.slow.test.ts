import { type RunRecord, run } from 'assay';
import { describe, expect, it } from 'vitest';
import { FAULT_TIMEOUTS_MS } from '../../../src/backends/patience.js';
import { parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import type { RunEvent } from '../../../src/core/history/events.js';
import { allLinks, type Fault } from '../../../src/core/ports/faults.js';
import { violated } from '../../support/mutants.js';

const NODES = ['n1', 'n2', 'n3'];
const REPLACE = { kind: 'remove-member', nodes: ['n3'], wipe: true } as const satisfies Fault;
const ISOLATE_ALL: Fault = { kind: 'cut', links: allLinks(NODES) };
const AFTER_THE_LIMIT = FAULT_TIMEOUTS_MS.membership / 1000 + 10;

type Timed = readonly [fromSeconds: number, untilSeconds: number | null, fault: Fault];

async function played(faults: readonly Timed[], systemOptions = {}): Promise<RunRecord & { events: RunEvent[] }> {
  const events: RunEvent[] = [];
  const schedule = {
    faults: faults.map(([from, until, fault]) => ({
      fromUs: from * 1e6,
      untilUs: until === null ? null : until * 1e6,
      nemesis: 'schedule',
      fault,
    })),
  };
  const options = { system: 'raft', systemOptions, nodes: 3, timeLimitMs: 5000, rate: 5, schedule };
  return { ...(await run(options, { onEvent: (event) => events.push(event) })), events };
}

function summaryOf({ checks }: RunRecord, name: string): string | undefined {
  return checks.find(({ checker }) => checker === name)?.summary;
}

describe('a fault that outlasts the time limits of the harness', () => {
  it('does not make the correct Raft invalid while a node is being replaced', async () => {
    const nemeses =
      'membership:change=replace,duration=4s,interval=1s,partition:shape=isolate-all,duration=70s,interval=3s';
    const record = await run({
      system: 'raft',
      nemeses: parsePluginSpecs('nemesis', nemeses),
      timeLimitMs: 80_000,
      rate: 20,
      seed: 1,
    });
    expect(record.verdict).toBe('valid');
  });

  it.each<[string, Timed]>([
    ['a removal', [3, 4, REPLACE]],
    ['an addition', [1, 3, REPLACE]],
    ['a transfer', [3, 4, { kind: 'transfer-leadership', nodes: ['n3'] }]],
  ])('delays %s, which then succeeds', async (_, waiting) => {
    const record = await played([[2, AFTER_THE_LIMIT, ISOLATE_ALL], waiting]);
    expect(record.verdict).toBe('valid');
    const last = record.events.findLast((event) => event.kind === 'fault' && event.fault.kind === waiting[2].kind);
    expect(last?.timeUs).toBeGreaterThan(AFTER_THE_LIMIT * 1e6);
  });

  it('counts from its injection on, although its probe takes long', async () => {
    const slow: Fault = { kind: 'disk-slow', nodes: NODES, byMs: FAULT_TIMEOUTS_MS.transfer };
    const record = await played([
      [1, 2, slow],
      [4, 5, { kind: 'remove-member', nodes: ['n3'], wipe: false }],
    ]);
    expect(record.verdict).toBe('valid');
  });

  it('does not hide that the leader never brings an added node up to date', async () => {
    const faults: Timed[] = [
      // Replace a follower, because the bug shows only while the same leader stays.
      [1, 3, { ...REPLACE, nodes: ['n1'] }],
      [2, AFTER_THE_LIMIT, { kind: 'clock-jump', nodes: ['n2'], byMs: 1000 }],
    ];
    expect(violated(await played(faults, { mutant: 'member-progress-survives-removal' }))).toContain('membership');
  });
});

describe('a fault that is never healed', () => {
  it('makes the harness give up an addition: the node keeps its data, and the result says so', async () => {
    const record = await played([
      [1, 3, REPLACE],
      [2, null, ISOLATE_ALL],
      // This later fault must not wait forever for the node to be added.
      [4, 5, { kind: 'kill', nodes: ['n3'] }],
    ]);
    expect(record.verdict).toBe('unknown');
    expect(summaryOf(record, 'evidence')).toMatch(/Assay gave up after .*; n3 was not added and keeps its data/);
    expect(summaryOf(record, 'availability')).toBe(
      'The cluster did not recover, but it had no quorum: Assay never healed the cut fault of schedule.',
    );
  });
});
