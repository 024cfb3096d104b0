import { describe, expect, it } from 'vitest';
import { summaryOfRun } from '../../../src/campaign/runs/run-summary.js';
import { withWorkloads } from '../../../src/campaign/shrink/fewer-workloads.js';
import { ScheduleRecorder } from '../../../src/campaign/shrink/schedule-recorder.js';
import { shrinkFailure } from '../../../src/campaign/shrink/shrink-failure.js';
import { availability } from '../../../src/checkers/liveness/availability.js';
import { parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import type { InvokeEvent, RunEvent } from '../../../src/core/history/events.js';
import { ResultsStore } from '../../../src/results/store/results.js';
import type { RunOptions, RunRecord } from '../../../src/results/store/run-record.js';
import { type FailureId, firstFailureOf, keyFailuresOf } from '../../../src/results/verdict/failure.js';
import { gridEntriesOf } from '../../../src/results/verdict/grid-entries.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { executeRun } from '../../../src/run/execution/execute-run.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { temporaryFolder } from '../../support/program.js';

const catalogue = await loadCatalogue(undefined);
const { signal } = new AbortController();
const SHORT = { system: 'raft', nodes: 3, timeLimitMs: 2000, rate: 100, seed: 1 };

async function perform(options: RunOptions, store?: ResultsStore) {
  const recorder = new ScheduleRecorder();
  const invoked: InvokeEvent[] = [];
  const onEvent = (event: RunEvent): void => {
    recorder.observe(event);
    if (event.kind === 'invoke' && recorder.healUs === undefined) invoked.push(event);
  };
  const record = await executeRun(options, {
    catalogue,
    signal,
    onProgress: () => {},
    onEvent,
    ...(store && { store }),
  });
  return { record, invoked, scheduled: recorder.scheduled(record.options, { rule: 'none', checker: 'none' }) };
}

describe('a run with several workloads', () => {
  it('is valid on a correct system, although they have the same keys and checkers', async () => {
    const workload =
      'register,append,counter,set,queue,transfer,rw-register,list-append,long-fork,monotonic,unique-ids';
    const { record } = await perform(runOptions({ ...SHORT, rate: 200, workload }));
    expect(record.verdict).toBe('valid');
    expect([...new Set(record.checks.flatMap((check) => check.workload ?? []))].join()).toBe(workload);
  });

  it('has a schedule in which each workload keeps its operations, whichever others are dropped', async () => {
    const nemeses = parsePluginSpecs('nemesis', 'partition:episode=1,duration=500ms,kill:episode=1,after=episode');
    const { invoked, scheduled } = await perform(runOptions({ ...SHORT, workload: 'set,append,counter', nemeses }));
    const ofAppend = (all: readonly InvokeEvent[]) =>
      all.filter(({ workload = 'append' }) => workload === 'append').map(({ f, value }) => [f, value]);
    expect(invoked.some(({ isAdded }) => isAdded)).toBe(true);
    const again = await perform(scheduled);
    expect(again.invoked.map(({ key }) => key)).toEqual(invoked.map(({ key }) => key));
    for (const kept of [['append', 'counter'], ['append']]) {
      const fewer = await perform(withWorkloads(scheduled, kept));
      expect(ofAppend(fewer.invoked)).toEqual(ofAppend(invoked));
      expect(fewer.invoked.some(({ key }) => key?.startsWith('append_'))).toBe(kept.length > 1);
    }
  });

  it('names the workload of a violation, and shrinks to that one', async () => {
    const store = new ResultsStore(temporaryFolder());
    // Followers answer reads, which `unique-ids` has none of.
    const stale = {
      ...SHORT,
      systemOptions: { reads: 'follower' },
      rate: 1000,
      timeLimitMs: 800,
      workloadOptions: { 'register.keys': '1' },
    };
    const { record } = await perform(runOptions({ ...stale, workload: 'unique-ids,register' }), store);
    const summary = summaryOfRun(record, '', false);
    expect(summary).toMatchObject({ workloads: ['unique-ids', 'register'], failedWorkloads: ['register'] });
    const row = { verdict: 'invalid' } as Parameters<typeof gridEntriesOf>[1];
    expect(gridEntriesOf(summary, row)).toMatchObject([
      { workload: 'unique-ids', outcome: 'inconclusive' },
      { workload: 'register', outcome: 'invalid' },
    ]);

    const failure = firstFailureOf(record) as FailureId;
    const settings = { catalogue, signal, store, keptOptions: ['reads'], tellsStory: false };
    const { smallest } = await shrinkFailure(record, failure, settings);
    const alone: RunRecord = await store.open(smallest?.runId ?? '').readRecord();
    expect(alone.options.workload).toBe('register');
    expect(firstFailureOf(alone)).toEqual(failure);
    expect(summaryOfRun(alone, '', false).failedWorkloads).toEqual(['register']);
  });

  it('has each failure once, even if two workloads show it', async () => {
    const stale = { ...SHORT, systemOptions: { reads: 'follower' }, rate: 1000, timeLimitMs: 800 };
    const workloadOptions = { 'register.keys': '1', 'append.keys': '1' };
    const { record } = await perform(runOptions({ ...stale, workload: 'register,append', workloadOptions }));
    expect(summaryOfRun(record, '', false).failedWorkloads).toEqual(['register', 'append']);
    const failures = keyFailuresOf(record).map((failure) => JSON.stringify(failure));
    expect(failures).toEqual([...new Set(failures)]);
  });

  it('has not recovered if it serves only watches', async () => {
    const checker = availability({ recoveryMs: 1000 });
    const watch = { f: 'watch', key: 'watch_topic1', process: 1, isAside: true } as const;
    const write = { f: 'write', key: 'register_k1', process: 2 } as const;
    const events: RunEvent[] = [
      { kind: 'phase', phase: 'recovery', timeUs: 0 },
      { kind: 'invoke', timeUs: 1, ...watch },
      { kind: 'invoke', timeUs: 2, ...write },
      { kind: 'ok', timeUs: 3, ...watch },
      { kind: 'info', timeUs: 2_000_000, ...write },
    ];
    for (const event of events) checker.observe(event);
    expect((await checker.conclude(0)).verdict).toBe('invalid');
  });
});
