import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ResultsStore } from '../../../../src/results/store/results.js';
import { loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { executeRun } from '../../../../src/run/execution/execute-run.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import { checkFile } from '../../../../src/run/recordings/check-history.js';
import type { CheckOptions } from '../../../../src/run/recordings/check-options.js';
import type { CheckedHistory } from '../../../../src/run/recordings/checked-history.js';
import { sized } from '../../../support/nightly.js';

it('judges a stored run with all checkers that it had, apart from that of its evidence', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'assay-recorded-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const catalogue = await loadCatalogue(folder);
  const store = new ResultsStore(folder);
  const options = runOptions({
    system: 'raft',
    nemeses: [{ name: 'kill', options: {} }],
    timeLimitMs: 8000,
    ...sized({ rate: 15 }, {}),
  });
  const environment = { catalogue, store, signal: new AbortController().signal, onProgress: () => {} };
  const record = await executeRun(options, environment);
  const checked = await checkFile(join(folder, record.id), { catalogue, budgetMs: 10_000 });
  const names = (checks: readonly { checker: string }[]) => checks.map(({ checker }) => checker).sort();
  expect(names(checked.checks)).toEqual(names(record.checks).filter((name) => name !== 'evidence'));
  expect(names(checked.checks)).toContain('steady-service');
  expect(checked.verdict).toBe('valid');
  expect(checked.notes).toContain('not checked again: evidence (valid in the run)');

  const checks = record.checks.map((check) =>
    check.checker === 'evidence' ? { ...check, caveat: 'not-judged' } : check,
  );
  writeFileSync(join(folder, record.id, 'run.json'), JSON.stringify({ ...record, checks }));
  const { notes } = await checkFile(join(folder, record.id), { catalogue, budgetMs: 10_000 });
  expect(notes).toContain('not checked again: evidence (not checked in the run)');

  // The history shows neither the messages between servers, nor what an earlier release read from their logs.
  for (const checker of ['raft-messages', 'server-logs']) {
    const anomalies = [{ kind: 'VoteOnce', title: 'n1 voted twice', story: [], operations: [] }];
    const stored = { checker, verdict: 'invalid', summary: 'n1 voted twice.', anomalies, facts: {} };
    writeFileSync(join(folder, record.id, 'run.json'), JSON.stringify({ ...record, checks: [...checks, stored] }));
    expect((await checkFile(join(folder, record.id), { catalogue, budgetMs: 10_000 })).verdict).toBe('invalid');
  }
});

it('uses the options that apply to a stored run, and names the others', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'assay-recorded-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const catalogue = await loadCatalogue(folder);
  const environment = {
    catalogue,
    store: new ResultsStore(folder),
    signal: new AbortController().signal,
    onProgress: () => {},
  };
  const checked = async (workload: string, options: Partial<CheckOptions>) => {
    const { id } = await executeRun(
      runOptions({ system: 'raft', workload, nodes: 3, rate: 20, timeLimitMs: 1000, seed: 1 }),
      environment,
    );
    return checkFile(join(folder, id), { catalogue, budgetMs: 10_000, ...options });
  };
  const options = {
    isolation: 'read-committed',
    initial: 0,
    format: 'jepsen-edn',
    dialect: { nilRead: 'anything' },
  } as const;
  const unused = ({ notes }: CheckedHistory) =>
    notes.flatMap((note) => /^Not used: (\S+), because/.exec(note)?.[1] ?? []);
  const lists = await checked('list-append', options);
  expect(lists.checks[0]?.facts.isolation).toBe('read committed');
  expect(unused(lists)).toEqual(['--initial', '--format', '--nil-read']);
  expect(unused(await checked('register', { isolation: 'read-committed' }))).toEqual(['--isolation']);
  expect((await checked('set', { model: 'set' })).notes.join()).toContain(
    "the run's own checkers and its trace were not used",
  );
});
