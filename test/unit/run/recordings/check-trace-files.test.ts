import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import type { TraceEvent } from '../../../../src/core/history/trace.js';
import { encodeTraceEvent } from '../../../../src/core/history/trace-codec.js';
import { loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { checkTraceFiles } from '../../../../src/run/recordings/check-trace-files.js';
import { asEtcd } from '../../../support/etcd-trace.js';
import { brokenRules, levels, type TraceLine } from '../../../support/partial-traces.js';
import { simulatedTrace } from '../../../support/simulated-trace.js';

const catalogue = await loadCatalogue(tmpdir());
const folder = mkdtempSync(join(tmpdir(), 'assay-trace-files-'));
afterAll(() => rmSync(folder, { recursive: true }));

const check = (files: readonly string[], nodes?: number) =>
  checkTraceFiles(files, { spec: 'raft', budgetMs: 10_000, catalogue, ...(nodes !== undefined && { nodes }) });

let written = 0;
function write(text: string): string {
  const file = join(folder, `${++written}.ndjson`);
  writeFileSync(file, text);
  return file;
}
const lines = (events: readonly (TraceLine | TraceEvent)[]) =>
  write(events.map((event) => `${JSON.stringify(event)}\n`).join(''));

const trace = await simulatedTrace({ nemesis: 'kill,partition', seed: 2, timeLimitMs: 3000, nodes: 3 });
const withoutDurability = levels['without durability']?.(trace) ?? [];

const example = readFileSync('src/manual/examples/traced-raft.mjs', 'utf8');

/** Runs the manual's example, with `from` replaced by `to`, and returns the file that it records. */
function recorded(from = '', to = ''): string {
  expect(example).toContain(from);
  const program = join(folder, 'example.mjs');
  const file = join(folder, `${++written}.ndjson`);
  writeFileSync(program, example.replace(from, to));
  writeFileSync(file, 'an earlier trace\n');
  execFileSync(process.execPath, [program, file]);
  return file;
}

describe('checkTraceFiles', () => {
  it('checks a complete trace like those of Assay, and a partial one as far as it goes', async () => {
    const whole = await check([write(trace.map((event) => `${encodeTraceEvent(event)}\n`).join(''))]);
    expect(whole.checks.map(({ checker, verdict }) => [checker, verdict])).toEqual([
      ['raft-safety', 'valid'],
      ['raft-steps', 'valid'],
    ]);
    const less = await check([lines(withoutDurability)]);
    expect(less.checks.map(({ checker, verdict }) => [checker, verdict])).toEqual([['raft-partial', 'valid']]);
    expect(less.checks[0]?.summary).toContain('Not recorded: completed syncs.');
  });

  it('names a misspelt field of an otherwise complete trace', async () => {
    const text = trace.map((event) => `${encodeTraceEvent(event)}\n`).join('');
    const notes = async (content: string) => (await check([write(content)])).notes;
    expect(await notes(text)).toEqual([]);
    const [told] = await notes(text.replaceAll('"stateHash"', '"stateHsh"'));
    expect(told).toContain('does not have: InitState.stateHsh (');
  });

  it('orders a file for each node by their messages, whatever the order of the files and the clocks of the nodes', async () => {
    const drift: Record<string, number> = { n1: 0, n2: 3_600_000_000, n3: 1_800_000_000 };
    for (const events of [withoutDurability, trace]) {
      const files = ['n2', 'n3', 'n1'].map((node) =>
        lines(
          events
            .filter((event) => event.node === node)
            .map((event) => ({ ...event, timeUs: (event.timeUs as number) + (drift[node] ?? 0) })),
        ),
      );
      const { verdict, checks } = await check(files);
      expect({ verdict, told: checks.flatMap(({ anomalies }) => anomalies) }).toEqual({ verdict: 'valid', told: [] });
    }
  });

  it('finds a received message that nobody sent', async () => {
    const index = withoutDurability.findIndex(
      ({ name, message }) => name === 'Send' && (message as { type: string }).type === 'AppendEntries',
    );
    const { node, to, message } = withoutDurability[index] ?? {};
    const madeUp = {
      kind: 'trace',
      node: to,
      name: 'Receive',
      from: node,
      message: { ...(message as object), leaderCommit: 0, prevLogIndex: 999 },
    };
    const untilKilled = withoutDurability.slice(
      0,
      withoutDurability.findIndex((line, at) => at > 10 && line.name === 'InitState'),
    );
    const { checks } = await check([
      lines([...untilKilled.slice(0, index + 1), madeUp, ...untilKilled.slice(index + 1)]),
    ]);
    expect(checks.flatMap(brokenRules)).toContain('ReceivedWasSent');
  });

  it('reads the traces of etcd-io/raft', async () => {
    const { checks, notes, verdict } = await check([lines(asEtcd(trace))]);
    expect(verdict).toBe('valid');
    expect(notes).toEqual(['read as the state_trace of etcd-io/raft, as its logger writes it']);
    expect(checks[0]?.summary).toMatch(
      /Not recorded: some kinds of messages, completed syncs\. Not checked: .*PersistentBeforeAnswer/,
    );
    const sung = asEtcd(trace).map((line, index) =>
      index === 9 ? { ...line, event: { ...(line.event as object), name: 'Sing' } } : line,
    );
    const partly = await check([lines(sung)]);
    expect(partly.verdict).toBe('unknown');
    expect(partly.checks[0]?.summary).toContain('not checked completely');
  });

  it('skips a last line that is cut off, and notices nodes without a trace', async () => {
    const text = withoutDurability.map((event) => `${JSON.stringify(event)}\n`).join('');
    const { verdict, notes } = await check([write(`${text}{"kind":"tra`)]);
    expect(verdict).toBe('valid');
    expect(notes.join()).toMatch(/the last line of .* \(line \d+\) is cut off/);
    expect((await check([write(text)], 4)).checks[0]?.summary).toMatch(/n4 recorded nothing|Not steps/);
  });

  it('reads compressed files; the verdict on an empty trace is unknown', async () => {
    const file = `${lines([])}.gz`;
    writeFileSync(file, gzipSync(withoutDurability.map((event) => `${JSON.stringify(event)}\n`).join('')));
    expect((await check([file])).verdict).toBe('valid');
    expect(await check([write('')])).toMatchObject({ verdict: 'unknown', events: 0 });
    expect(await check([write('{"kind":"header","format":"assay-trace/1","nodes":["a"]}\n')])).toMatchObject({
      verdict: 'unknown',
      nodes: ['a'],
    });
  });

  it('rejects a file that is named twice, a mix of formats, and a file that is no trace, and names the place', async () => {
    const [ours, etcd] = [lines(withoutDurability), lines(asEtcd(trace))];
    await expect(check([ours, `${folder}/./${ours.slice(folder.length + 1)}`])).rejects.toThrow('is named twice');
    await expect(check([ours, etcd])).rejects.toThrow(`${etcd}, line 1 is an event of etcd-io/raft, but earlier lines`);
    await expect(check([etcd, ours])).rejects.toThrow(
      `${ours}, line 1 has the format assay-trace/1, but earlier lines`,
    );
    const text = write('Raft.\nLater.\n');
    await expect(check([text])).rejects.toMatchObject({
      code: 'bad-file',
      message: expect.stringContaining(`${text}, line 1`),
    });
  });

  it('reports events of a node that the header does not name', async () => {
    const header = { kind: 'header', format: 'assay-trace/1', nodes: ['n1', 'n2'] };
    const { verdict, nodes, checks } = await check([lines([header, ...withoutDurability])]);
    expect({ verdict, nodes }).toEqual({ verdict: 'unknown', nodes: ['n1', 'n2'] });
    expect(checks[0]?.summary).toContain('(their nodes: n3)');
  });

  it('reports an unknown specification', async () => {
    await expect(checkTraceFiles([write('')], { spec: 'rafd', budgetMs: 1, catalogue })).rejects.toThrow(
      'there is no specification "rafd"',
    );
  });
});

describe('the example of the manual', () => {
  it('has at most 60 lines, runs, and records a valid trace', async () => {
    expect(example.trim().split('\n').length).toBeLessThanOrEqual(60);
    const { verdict, checks, nodes } = await check([recorded()]);
    expect({ verdict, nodes }).toEqual({ verdict: 'valid', nodes: ['a', 'b', 'c'] });
    expect(checks[0]?.facts).toMatchObject({
      'checked BecomeLeader': 3,
      'checked AdvanceCommitIndex': 1,
    });
  });

  it.each([
    ['this.votes.add(from).size !== 2', 'this.votes.size !== 1', 'BecomeLeader'],
    [
      "'AppendEntriesResponse', { success, matchIndex: prevLogIndex",
      "'AppendEntriesResponse', { success, matchIndex: 1 + prevLogIndex",
      'AcceptAppendEntriesRequest',
    ],
    ['this.votedFor = from', "this.votedFor = 'c'", 'HandleRequestVoteRequest'],
  ])('with the bug %s → %s breaks the rule %s', async (from, to, rule) => {
    const { checks } = await check([recorded(from, to)]);
    expect(checks.flatMap(brokenRules)).toContain(rule);
  });
});
