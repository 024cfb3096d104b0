// Compares the stories and pictures of failed runs with their events. ASSAY_STORY_SEED chooses other mutants, and
// ASSAY_STORY_MUTANTS more of them.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { RAFT_MUTANTS, type RaftMutant } from '../../../src/consensus/mutants/raft.js';
import type { RunEvent } from '../../../src/core/history/events.js';
import type { TraceEvent } from '../../../src/core/history/trace.js';
import { nodeIdsOfRun } from '../../../src/core/kernel/ids.js';
import { getOrAdd } from '../../../src/core/kernel/maps.js';
import { Random } from '../../../src/core/kernel/random.js';
import { showTime } from '../../../src/core/kernel/units.js';
import { run } from '../../../src/library.js';
import type { CausePictures } from '../../../src/results/report/cause/cause-pictures.js';
import { KnownLogs } from '../../../src/results/report/cause/known-logs.js';
import { readCausePictures, readStatements } from '../../../src/results/report/cause/read-statements.js';
import type { RunRecord } from '../../../src/results/store/run-record.js';
import { causeOfRun } from '../../../src/results/story/cause.js';
import { Storyteller } from '../../../src/results/story/storyteller.js';
import { keyFailuresOf } from '../../../src/results/verdict/failure.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { runHint } from '../../support/mutants.js';

const SEED = Number(process.env.ASSAY_STORY_SEED ?? 1);
const catalogue = await loadCatalogue('.');
const shortRuns: Record<string, [seed: number, loadMs: number, rate?: number]> = JSON.parse(
  readFileSync(new URL('../../mutants/short-runs/raft.json', import.meta.url), 'utf8'),
);
const quick = RAFT_MUTANTS.filter(({ name }) => (shortRuns[name]?.[1] ?? Infinity) <= 3000);
const mutants = new Random(SEED).shuffle(quick).slice(0, Number(process.env.ASSAY_STORY_MUTANTS ?? 10));
const folder = mkdtempSync(join(tmpdir(), 'assay-stories-'));
const seen = { stories: 0, pictures: 0 };
afterAll(() => rmSync(folder, { recursive: true }));

function storeTrace(events: readonly RunEvent[]): TraceEvent[] {
  const trace = events.filter((event) => event.kind === 'trace');
  writeFileSync(join(folder, 'trace.ndjson'), trace.map((event) => `${JSON.stringify(event)}\n`).join(''));
  return trace;
}

async function failedRunOf(mutant: RaftMutant): Promise<{ record: RunRecord; events: RunEvent[] }> {
  const [seed = 1, timeLimitMs = 0, rate] = shortRuns[mutant.name] ?? [];
  const kill = { ...mutant.kill, load: { ...mutant.kill.load, timeLimitMs, ...(rate && { rate }) } };
  const events: RunEvent[] = [];
  const onEvent = (event: RunEvent) => void events.push(event);
  return { record: await runHint(catalogue, 'raft', { ...mutant, kill }, seed, undefined, { onEvent }), events };
}

/** The terms of a node's entries after these steps. */
function logAfter(steps: readonly TraceEvent[], node: string): Map<number, number> {
  const log = new Map<number, number>();
  const put = (from: number, entries: readonly { term: number }[], keeps: boolean) => {
    for (const index of log.keys()) if (!keeps || index >= from) log.delete(index);
    for (const [at, { term }] of entries.entries()) log.set(from + at, term);
  };
  for (const step of steps.filter((each) => each.node === node)) {
    if (step.name === 'Append') put(step.from, step.entries, true);
    if (step.name === 'InitState') put(step.snapshotIndex, [{ term: step.snapshotTerm }, ...step.log], false);
    if (step.name === 'InstallSnapshot') put(step.index, [step, ...step.log], false);
  }
  return log;
}

function expectTrueStory(story: readonly string[], events: readonly RunEvent[], record: RunRecord): void {
  const times = story.flatMap((step) => (/^\d+\.\d{3} s:/.test(step) ? Number.parseFloat(step) : []));
  expect(times).toEqual(times.toSorted((left, right) => left - right));
  const recorded = JSON.stringify([events, record.checks]);
  const moments = [...recorded.matchAll(/Us":(\d+)/g)].map(([, timeUs]) => showTime(Number(timeUs)));
  const known = new Set([...moments, ...(recorded.match(/\d+\.\d{3} s/g) ?? [])]);
  expect((story.join(' ').match(/\d+\.\d{3} s/g) ?? []).filter((time) => !known.has(time))).toEqual([]);
  const trace = events.filter((event) => event.kind === 'trace');
  const invocations = story.flatMap((step) =>
    /^\S+ s: process \d+ invokes/.test(step) ? Number.parseFloat(step) : [],
  );
  for (const step of story) {
    const atS = Number.parseFloat(step);
    for (const [, node, term] of step.matchAll(/(n\d+) becomes leader of term (\d+)/g)) {
      const elections = trace.filter(
        (each) => each.name === 'BecomeLeader' && each.node === node && `${each.term}` === term,
      );
      expect(
        elections.map(({ timeUs }) => Number.parseFloat(showTime(timeUs))),
        step,
      ).toContain(atS);
    }
    for (const [, node, first, last = first] of step.matchAll(/(n\d+) appends entr\w+ (\d+)(?: (?:and|to) (\d+))?/g)) {
      const [firstS, lastS] = [first, last].map(Number).map((index) => {
        const made = trace.find(
          (each) =>
            each.name === 'Append' &&
            each.node === node &&
            each.timeUs >= atS * 1e6 - 500 &&
            each.from <= index &&
            index < each.from + each.entries.length,
        );
        return Number.parseFloat(showTime(made?.timeUs ?? Number.NaN));
      }) as [number, number];
      expect([firstS, lastS >= atS], step).toEqual([atS, true]);
      // No entry is told before an operation that may have made it.
      expect(
        invocations.filter((timeS) => firstS < timeS && timeS < lastS),
        step,
      ).toEqual([]);
    }
  }
}

function expectTruePictures({ slots, panels, sequence }: CausePictures, trace: readonly TraceEvent[]): void {
  expect(sequence.filter(({ step }) => step.to).length).toBeLessThanOrEqual(12);
  for (const { id, from, to, sentUs, label } of sequence.map(({ step }) => step)) {
    const event = trace[id - 1];
    expect(event).toMatchObject({ node: from, timeUs: sentUs, ...(to && { name: 'Send', to }) });
    const { entries, ...fields } = event?.name === 'Send' ? Object(event.message) : {};
    for (const [, name = '', value] of label.matchAll(/(\w+)=(\w+)/g))
      expect(String(name === 'entries' ? entries.length : fields[name]), name).toBe(value);
  }
  for (const { step, rows } of panels) {
    const before = trace.slice(0, step.id);
    for (const { node, cells } of rows) {
      const log = logAfter(before, node);
      const commits = before.map((each) => (each.node === node ? Math.max(0, ...committedBy(each)) : 0));
      for (const [at, cell] of cells.entries()) {
        const slot = slots[at] as number;
        if (cell.kind !== 'unknown') expect(cell.kind === 'entry' ? Number(cell.epoch) : undefined).toBe(log.get(slot));
        if (cell.isCommitted) expect(commits.some((index) => index >= slot)).toBe(true);
      }
    }
  }
}

function committedBy(step: TraceEvent): number[] {
  if (step.name === 'AdvanceCommit') return [step.commitIndex];
  return step.name === 'InitState' ? [step.snapshotIndex] : step.name === 'InstallSnapshot' ? [step.index] : [];
}

it.each(mutants)('the stories and pictures of $name show only what its run has recorded', async (mutant) => {
  const { record, events } = await failedRunOf(mutant);
  for (const failure of keyFailuresOf(record)) {
    const teller = new Storyteller(failure);
    for (const event of events) teller.observe(event);
    const story = teller.tell(record.checks) ?? [];
    expectTrueStory(story, events, record);
    if (story.length > 0) seen.stories++;
  }
  const [trace, cause] = [storeTrace(events), causeOfRun(record)];
  const pictures = cause && (await readCausePictures(folder, nodeIdsOfRun(record.options), cause));
  if (!pictures) return;
  expectTruePictures(pictures, trace);
  seen.pictures++;
});

it('most of those mutants had a story, and some had pictures', () => {
  expect(seen.stories).toBeGreaterThan(mutants.length / 2);
  expect(seen.pictures).toBeGreaterThan(0);
});

it('the story of a stale read has the entry after its write, and names the lag', async () => {
  const options = { system: 'raft', systemOptions: { reads: 'follower' }, nodes: 3, timeLimitMs: 3000, rate: 200 };
  const lag = /n\d read its state at index \d+, but n\d had committed index \d+ at /;
  let ending = '';
  // Not every run has a stale read, and other reads at the same node may hide its index.
  for (let seed = SEED; seed < SEED + 30 && !lag.test(ending); seed++) {
    const events: RunEvent[] = [];
    const record = await run({ ...options, seed }, { catalogue, onEvent: (event) => void events.push(event) });
    const teller = new Storyteller({ rule: 'stale-read', checker: 'linearizability' });
    for (const event of events) teller.observe(event);
    const story = teller.tell(record.checks) ?? [];
    expectTrueStory(story, events, record);
    ending = story.at(-1) ?? '';
  }
  expect(ending).toMatch(lag);
});

it('from messages alone, a node is drawn only with entries that it has had', async () => {
  const events: RunEvent[] = [];
  const nemeses = ['partition', 'kill'].map((name) => ({ name, options: { duration: '700ms', interval: '300ms' } }));
  const options = { system: 'raft', nodes: 3, timeLimitMs: 6000, rate: 10, nemeses, seed: SEED };
  await run(options, { catalogue, onEvent: (event) => void events.push(event) });
  const sinceUs = new Map<string, number>();
  for (const step of events)
    if (step.kind === 'trace' && step.name === 'Append')
      for (const [at, { term }] of step.entries.entries())
        getOrAdd(sinceUs, `${step.node} ${step.from + at} ${term}`, () => step.timeUs);
  storeTrace(events.filter((event) => event.kind === 'trace' && ['Send', 'Receive'].includes(event.name)));
  const anomaly = { kind: 'Rule', title: '', story: [], operations: [], toUs: 6e6 };
  const statements = await readStatements(folder, { checker: 'raft-safety', anomaly }, 6e6);
  if (!statements) return expect.unreachable();
  const logs = new KnownLogs(statements);
  const drawn = new Map<string, number>();
  for (const [at, each] of statements.all.entries()) {
    const lastUs = statements.all[at - 1]?.sentUs ?? 0;
    for (const sent of statements.all.filter(
      ({ deliveredUs = 0 }) => lastUs < deliveredUs && deliveredUs <= each.sentUs,
    ))
      logs.delivered(sent);
    logs.stated(each);
    for (const [slot, { epoch }] of logs.of(each.from).entries)
      if (epoch !== undefined) getOrAdd(drawn, `${each.from} ${slot} ${epoch}`, () => each.sentUs);
  }
  expect(drawn.size).toBeGreaterThan(0);
  expect([...drawn].filter(([entry, timeUs]) => timeUs < (sinceUs.get(entry) ?? Infinity))).toEqual([]);
});
