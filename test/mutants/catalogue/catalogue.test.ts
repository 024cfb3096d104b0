import { join } from 'node:path';
import { loadCatalogue, type RunRecord, runOptions } from 'assay';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parsePluginSpec, parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import { AssayError } from '../../../src/core/kernel/errors.js';
import { findPlugin } from '../../../src/run/catalogue/catalogue.js';
import { parseOptions } from '../../../src/run/catalogue/parse-options.js';
import { planRun } from '../../../src/run/plan/plan-run.js';
import { nightly } from '../../support/nightly.js';
import { temporaryFolder } from '../../support/program.js';
import { Hunter, type Kill } from './hunter.js';
import { type Entry, Journal } from './journal.js';
import { ROWS, type Server } from './rows.js';
import { type Perform, searchServer } from './servers.js';
import { tablesOf } from './tables.js';

const catalogue = await loadCatalogue('.');
const SEARCH = { system: 'raft', options: { mutant: 'persist-nothing' }, seed: 1, traces: true, budgetS: 1000 };
const KILL: Kill = { checker: 'c', rule: 'r', replay: '', showsWithoutTraces: false, isFalseAlarm: false };

it('every documented bug names a system, options and faults that exist', async () => {
  for (const { id, expression } of ROWS) {
    if (expression.kind === 'impossible') continue;
    parseOptions(id, findPlugin('system', expression.system, catalogue.systems).options, expression.options);
    if (expression.kind !== 'server') continue;
    const { name, options } = parsePluginSpec('workload', expression.workload);
    parseOptions(id, findPlugin('workload', name, catalogue.workloads).options, options);
    await planRun(runOptions({ system: 'raft', nemeses: parsePluginSpecs('nemesis', expression.nemesis) }), catalogue);
  }
  expect(new Set(ROWS.map(({ id }) => id)).size).toBe(ROWS.length);
});

nightly(it)('a search ends at the first violation, which needs traces and has a short story', async () => {
  const hunter = new Hunter(catalogue);
  onTestFinished(() => hunter.close());
  const search = { ...SEARCH, options: { mutant: 'persist-vote-not-durable' } };
  const found = await hunter.search({ ...search, mostRuns: 5 });
  expect(found).toMatchObject({
    runs: 1,
    kill: { checker: 'raft-safety', showsWithoutTraces: false, isFalseAlarm: false },
  });
  expect(await hunter.search({ ...search, traces: false, mostRuns: 1 })).toEqual({
    runs: 1,
    cpuS: expect.any(Number),
  });
  const story = found.kill?.run && (await hunter.tell(search, found.kill, found.kill.run));
  expect(story?.events).toBeLessThanOrEqual(12);
});

describe('the table', () => {
  function tableOf(...entries: Partial<Entry>[]): string {
    const journal = new Journal();
    for (const [seed, entry] of entries.entries()) journal.add({ ...SEARCH, seed, runs: 7, cpuS: 1, ...entry });
    return tablesOf(
      ROWS.filter(({ id }) => id === 'persist-nothing'),
      journal,
    );
  }

  it('counts a seed that found nothing as the slowest', () => {
    expect(tableOf({ kill: KILL, cpuS: 2 }, {}, { kill: KILL, cpuS: 3 })).toContain('| 2 of 3 | c: r | 7 | 3.0 |');
    expect(tableOf({ kill: KILL }, {}, {})).toContain('| all | 1 | 1 | 0 of 1 | > 1 | not hunted |');
  });

  it('shows the story apart from the time of the kill', () => {
    const table = tableOf({ kill: KILL, story: { events: 6, cpuS: 4 } });
    expect(table).toContain('| 7 | 1.0 | 6 events, 4.0 s |');
    expect(table).toContain('| 1 of 1 | 6 | 4.0 |');
  });

  it('does not count a false alarm as a kill', () => {
    const table = tableOf({ kill: { ...KILL, isFalseAlarm: true } });
    expect(table).toContain('| all | 1 | 1 | 0 of 1 |');
    expect(table).toContain('| raft | 0 | 0 | 1 |');
  });
});

describe('a row of a server', () => {
  const search = { row: 'sys-etcd-serializable-reads', seed: 1, mostRuns: 3, withControl: true };
  const rows = ROWS.filter(({ id }) => id === search.row);

  async function measure(perform: Perform) {
    const journal = new Journal();
    journal.add({ ...search, ...(await searchServer(rows[0]?.expression as Server, search, perform)) });
    return { journal, table: tablesOf(rows, journal) };
  }

  /** A run of 10 s with an anomaly of this kind, or a valid one. */
  function recordWith(kind?: string): RunRecord {
    const verdict = kind ? 'invalid' : 'valid';
    const anomalies = kind ? [{ kind, title: kind, story: [], operations: [] }] : [];
    const checks = [{ checker: 'c', verdict, summary: '', facts: {}, anomalies }];
    return { verdict, checks, narrative: [], wallMs: 10_000 } as unknown as RunRecord;
  }

  it('is killed only by its own anomaly, and its time stays out of the medians', async () => {
    const { journal, table } = await measure(async ({ seed, systemOptions }) =>
      systemOptions.reads === 'linearizable' ? recordWith() : recordWith(seed === 1001 ? 'panic' : 'stale-read'),
    );
    expect(table).toContain('| 1 of 1 | c: stale-read | 2 | 20 | `--reads linearizable`: 1 valid |');
    expect(table).toContain('| all | 1 | 1 | 1 of 1 |  |');
    expect(journal.settlesServer(search)).toBe(true);
  });

  it('is a false alarm if its control is invalid', async () => {
    const { journal } = await measure(async () => recordWith('stale-read'));
    expect(journal.hasFalseAlarm()).toBe(true);
  });

  it('is left for a later call if there is no engine', async () => {
    const { journal, table } = await measure(() => Promise.reject(new AssayError('no-engine', 'no engine answers')));
    expect(table).toContain('| not run: no engine answers |');
    expect(table).toContain('| all | 1 | 1 | not hunted |');
    expect(journal.settlesServer(search)).toBe(false);
  });
});

it('a search in the journal is repeated only with a larger budget', () => {
  const file = join(temporaryFolder(), 'journal');
  new Journal(file).add({ ...SEARCH, runs: 7, cpuS: 1000 });
  expect([1000, 2000].map((budgetS) => new Journal(file).settles({ ...SEARCH, budgetS }))).toEqual([true, false]);
});
