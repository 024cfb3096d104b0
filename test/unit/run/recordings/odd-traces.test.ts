import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { sortNodeIds } from '../../../../src/core/kernel/ids.js';
import { loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { checkTrace, type TraceOptions } from '../../../../src/run/recordings/check-trace.js';
import { nightly } from '../../../support/nightly.js';
import type { TraceLine } from '../../../support/partial-traces.js';
import { LEGAL } from '../../conformance/raft/judge-steps.js';
import { at, send, state } from '../../conformance/raft/partial/partial-steps.js';

const catalogue = await loadCatalogue(tmpdir());
const folder = mkdtempSync(join(tmpdir(), 'assay-odd-traces-'));
afterAll(() => rmSync(folder, { recursive: true }));

const file = join(folder, 'trace');
const judge = (target: string, options: Partial<TraceOptions> = {}) =>
  checkTrace([target], { budgetMs: 10_000, catalogue, ...options });
function check(lines: readonly (TraceLine | string)[], options: Partial<TraceOptions> = {}) {
  const texts = lines.map((line) => (typeof line === 'string' ? line : JSON.stringify({ timeUs: 0, ...line })));
  writeFileSync(file, `${texts.join('\n')}\n`);
  return judge(file, options);
}
const sample = (name: string) => join('test/inputs/hard-cases', `${name}.ndjson`);
const linesOf = (name: string) => readFileSync(sample(name), 'utf8').trim().split('\n');
const place = (line: number, times: number) => `(${file}, line ${line}; ${times} in total)`;

const whole = LEGAL.map(([node, step]) => at(node, step.name, step));
const STARTS = {
  raft: at('n1', 'InitState', { term: 0, votedFor: null, snapshotIndex: 0, snapshotTerm: 0, log: [] }),
  pbft: at('n1', 'InitReplica', { view: 0, active: true, stable: 0, digest: '', slots: [], stateHash: 0 }),
  'parallel-raft': at('n1', 'StartNode', {
    term: 0,
    votedFor: null,
    mergeTerm: 0,
    snapshotIndex: 0,
    entries: [],
    stateHash: 0,
  }),
};
const FOUR = { nodes: 4 };

describe('unknown words in a trace', () => {
  it("are named in one error, with line and count, in Assay's format", async () => {
    const lines = [
      at('a', 'Sing'),
      state('a', { role: 'king' }),
      send('a', 'b', 'Shout', { term: 1 }),
      at('b', 'Sing'),
    ];
    await expect(check(lines)).rejects.toThrow(
      `event "Sing" ${place(1, 2)}, role "king" ${place(2, 1)}, message type "Shout" ${place(3, 1)}`,
    );
  });

  it('are named if they are fields of a header, a message or an entry', async () => {
    const { notes } = await check([
      '{"kind":"header","format":"assay-trace/1","recoded":[]}',
      send('a', 'b', 'AppendEntries', { term: 1, prevIndex: 1, round: 1, entries: [{ trm: 1 }, { trm: 1 }] }),
    ]);
    expect(notes).toEqual([
      `ignored fields that assay-trace/1 does not have: header.recoded ${place(1, 1)}, AppendEntries.prevIndex ${place(2, 1)}, AppendEntries.entries.trm ${place(2, 2)}`,
    ]);
  });

  it('are named in a trace of etcd-io/raft', async () => {
    const lines = linesOf('etcd-raft-own-event').map((line, index) =>
      index === 8 ? line.replace(/"Msg\w+"/, '"MsgShout"') : line.replace('"FlushStorage",', '$&"bytes":7,'),
    );
    const { verdict, checks, notes } = await check(lines);
    expect(verdict).toBe('unknown');
    expect(checks[0]?.summary).toContain(`of the message type MsgShout ${place(9, 1)}, FlushStorage ${place(24, 1)}`);
    expect(notes).toContain(`ignored fields that Assay does not know: bytes ${place(24, 1)}`);
    await expect(check([lines[0]?.replace('StateFollower', 'King') ?? ''])).rejects.toThrow('there is no role "King"');
  });

  it.for(Object.entries(STARTS))('are named in a complete trace of %s', async ([system, start]) => {
    const lines = [{ ...start, mood: 1 }, at('n1', 'Sing'), send('n1', 'n2', 'Shout', { term: 0 }), at('n1', 'Sing')];
    const { checks, notes } = await check(lines, { system, ...FOUR });
    const unknown = `Sing ${place(2, 2)}, Send of the message type Shout ${place(3, 1)}`;
    expect(checks.at(-1)?.summary).toContain(unknown);
    expect(notes).toContain(`ignored fields that ${system} does not have: ${start.name}.mood ${place(1, 1)}`);
  });

  it('are named in a group of MultiRaft, and in a trace for the specification of PBFT', async () => {
    const step = at('n1', 'GroupStep', { group: 'map', step: { name: 'Sing' } });
    expect((await check([step], { system: 'multiraft' })).notes.join()).toContain(`Sing ${place(1, 1)}`);
    await expect(check([STARTS.pbft, at('n1', 'Sing')], { spec: 'pbft' })).rejects.toThrow(`Sing ${place(2, 1)}`);
  });

  it('show a trace of another protocol, and the error names the flag for it', async () => {
    await expect(check([STARTS.pbft])).rejects.toMatchObject({ wayOut: 'Check it with --spec pbft.' });
    await expect(check([STARTS.raft], { spec: 'pbft' })).rejects.toMatchObject({
      wayOut: 'Check it with --spec raft.',
    });
  });
});

describe('a trace of Raft with all steps', () => {
  const checkers = async (lines: readonly (TraceLine | string)[]) =>
    (await check(lines)).checks.map(({ checker, verdict }) => `${checker} ${verdict}`);

  it('is complete, also with a header', async () => {
    const header = '{"kind":"header","format":"assay-trace/1"}';
    expect(await checkers([header, ...whole])).toEqual(['raft-safety valid', 'raft-steps valid']);
  });

  it('is partial if its messages lack a field', async () => {
    const less = whole.map((line) => ({
      ...line,
      message: line.message && { ...line.message, leaderCommit: undefined },
    }));
    expect(await checkers(less)).toEqual(['raft-partial valid']);
  });

  it('says that state hashes are ignored if it is partial', async () => {
    const { checks } = await check([{ ...STARTS.raft, stateHash: 1 }]);
    expect(checks[0]?.summary).toContain('Ignored, because the trace is partial: stateHash.');
  });

  it.skipIf(process.platform === 'win32')('is read from a pipe', async () => {
    const pipe = join(folder, 'pipe');
    execFileSync('mkfifo', [pipe]);
    const text = whole.map((line) => `${JSON.stringify({ timeUs: 0, ...line })}\n`).join('');
    const [checked] = await Promise.all([judge(pipe), writeFile(pipe, text)]);
    expect(checked).toMatchObject({ verdict: 'valid', events: whole.length });
  });
});

describe('the limits of traces', () => {
  it('are not reached by a count of two billion entries, which is judged', async () => {
    const { verdict, checks } = await judge(sample('etcd-raft-huge-count'));
    expect(verdict).toBe('invalid');
    expect(checks[0]?.anomalies[0]?.story[1]).toContain('to send only entries of its log, which ends at index 1');
  });

  it('are not reached by a snapshot at a huge index', async () => {
    const index = 9e15;
    const start = { ...STARTS.raft, term: 1, snapshotIndex: index, snapshotTerm: 1 };
    const { checks } = await check([start, at('n1', 'Compact', { index, term: 1 })], { system: 'raft' });
    expect(checks.map(({ checker }) => checker)).toEqual(['raft-safety', 'raft-steps']);
  });

  it('are not reached by a huge acknowledged index of ParallelRaft, whose loss is found', async () => {
    const start = { ...STARTS['parallel-raft'], term: 1, mergeTerm: 1 };
    const report = { term: 1, merged: true, executedTo: 0, completeTo: 9e15, beyond: [] };
    const { checks } = await check([start, send('n1', 'n2', 'ReportEntries', report), start], {
      system: 'parallel-raft',
    });
    expect(checks[0]?.anomalies.map(({ title }) => title)).toContain(
      'n1 restarted without entries that it had acknowledged',
    );
  });

  const nested = `${'['.repeat(20_000)}${']'.repeat(20_000)}`;
  it.for<[string, string, Partial<TraceOptions>]>([
    ["Assay's format", `{"kind":${nested}}`, {}],
    ["etcd's format", `{"name":"Ready","nid":${nested}}`, {}],
    [
      'a complete trace',
      `{"kind":"trace","timeUs":0,"node":"n1","name":"Turn","behaviour":${nested}}`,
      { spec: 'pbft' },
    ],
  ])('refuse a deeply nested line of %s', async ([, line, options]) => {
    await expect(check([line], options)).rejects.toThrow('line 1: values are nested too deeply');
  });

  const names = Array.from({ length: 1001 }, (_, index) => `x${index}`);

  it('refuse too many nodes', async () => {
    await expect(check([state('a', { voters: [names] })])).rejects.toThrow('mentions more than 1,000 nodes');
    const starts = names.map((node) => ({ ...STARTS.pbft, node }));
    await expect(check(starts, { system: 'pbft' })).rejects.toThrow('mentions more than 99 nodes');
  });

  nightly(it)('refuse too many groups', async () => {
    const groups = names.map((group) => at('n1', 'GroupStep', { group, step: STARTS.raft }));
    await expect(check(groups, { system: 'multiraft' })).rejects.toThrow(
      'line 1001: the trace has more than 1,000 groups',
    );
  });

  it.for(Object.entries(STARTS))('name the line of a step of %s that lacks its fields', async ([system, { name }]) => {
    await expect(check([at('n1', name as string)], { system, ...FOUR })).rejects.toMatchObject({
      code: 'bad-file',
      message: expect.stringContaining(`${file}, line 1, ${name} of n1, could not be checked`),
    });
  });
});

describe('the nodes of a complete trace', () => {
  it('are in the order of their numbers', () => {
    expect(sortNodeIds(['n10', 'n2', 'b', 'n1', 'a'])).toEqual(['a', 'b', 'n1', 'n2', 'n10']);
  });

  it('keep their names if --nodes is their number', async () => {
    expect((await check([{ ...STARTS.raft, node: 'a' }], { system: 'raft', nodes: 1 })).nodes).toEqual(['a']);
  });
});

describe('a node of etcd-io/raft that starts in term 0 from a snapshot', () => {
  it('is not accused', async () => {
    expect((await judge(sample('etcd-raft-joins-with-snapshot'))).verdict).toBe('valid');
  });
});
