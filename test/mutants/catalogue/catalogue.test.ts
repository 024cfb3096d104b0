import { join } from 'node:path';
import { loadCatalogue, runOptions } from 'assay';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parsePluginSpec, parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import { find } from '../../../src/runner/plugins/catalogue.js';
import { parseOptions } from '../../../src/runner/plugins/parse-options.js';
import { planRun } from '../../../src/runner/run/plan-run.js';
import { temporaryFolder } from '../../support/program.js';
import { Hunter, type Kill } from './hunter.js';
import { type Entry, Journal } from './journal.js';
import { ROWS } from './rows.js';
import { tablesOf } from './tables.js';

const catalogue = await loadCatalogue('.');
const SEARCH = { system: 'raft', options: { mutant: 'persist-nothing' }, seed: 1, traces: true, budgetS: 1000 };
const KILL: Kill = { checker: 'c', rule: 'r', replay: '', showsWithoutTraces: false, isFalseAlarm: false };

it('every documented bug names a system, options and faults that exist', async () => {
  for (const { id, expression } of ROWS) {
    if (expression.kind === 'impossible') continue;
    parseOptions(id, find('system', expression.system, catalogue.systems).options, expression.options);
    if (expression.kind !== 'server') continue;
    const { name, options } = parsePluginSpec('workload', expression.workload);
    parseOptions(id, find('workload', name, catalogue.workloads).options, options);
    await planRun(runOptions({ system: 'raft', nemeses: parsePluginSpecs('nemesis', expression.nemesis) }), catalogue);
  }
  expect(new Set(ROWS.map(({ id }) => id)).size).toBe(ROWS.length);
});

it('a search ends at the first violation, which it misses without traces', { timeout: 120_000 }, async () => {
  const hunter = new Hunter(catalogue);
  onTestFinished(() => hunter.close());
  const search = { ...SEARCH, options: { mutant: 'persist-vote-not-durable' } };
  const found = await hunter.search({ ...search, mostRuns: 5 });
  expect(found).toMatchObject({
    runs: 1,
    kill: { checker: 'raft-safety', showsWithoutTraces: false, isFalseAlarm: false },
  });
  expect(await hunter.search({ ...search, traces: false, mostRuns: 1 })).toEqual({ runs: 1, cpuS: expect.any(Number) });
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

  it('does not count a false alarm as a kill', () => {
    const table = tableOf({ kill: { ...KILL, isFalseAlarm: true } });
    expect(table).toContain('| all | 1 | 1 | 0 of 1 |');
    expect(table).toContain('| raft | 0 | 0 | 1 |');
  });
});

it('a search in the journal is repeated only with a larger budget', () => {
  const file = join(temporaryFolder(), 'journal');
  new Journal(file).add({ ...SEARCH, runs: 7, cpuS: 1000 });
  expect([1000, 2000].map((budgetS) => new Journal(file).settles({ ...SEARCH, budgetS }))).toEqual([true, false]);
});
