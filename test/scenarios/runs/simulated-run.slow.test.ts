import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { recordedFile } from '../../../src/core/reading/recorded-file.js';
import { renderHtml } from '../../../src/results/report/run-html.js';
import { ResultsStore } from '../../../src/results/store/results.js';
import type { RunOptions, RunRecord } from '../../../src/results/store/run-record.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import type { RunEnvironment } from '../../../src/run/context/environment.js';
import { executeRun } from '../../../src/run/execution/execute-run.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import type { Progress } from '../../../src/run/record/progress.js';
import { checkFile } from '../../../src/run/recordings/check-history.js';
import { sized } from '../../support/nightly.js';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'assay-run-'));
});
afterEach(() => {
  rmSync(folder, { recursive: true, force: true });
});

async function run(
  given: Partial<RunOptions>,
  dropReplayableTrace: RunEnvironment['dropReplayableTrace'] = false,
  onProgress: (progress: Progress) => void = () => {},
): Promise<RunRecord> {
  const nemeses = ['partition', 'kill'].map((name) => ({ name, options: {} }));
  const load = sized({ timeLimitMs: 10_000, rate: 15 }, { timeLimitMs: 20_000 });
  return executeRun(runOptions({ system: 'raft', nemeses, ...load, seed: 3, ...given }), {
    catalogue: await loadCatalogue(folder),
    store: new ResultsStore(folder),
    signal: new AbortController().signal,
    onProgress,
    dropReplayableTrace,
  });
}

const traceOf = (record: RunRecord) => recordedFile(join(folder, record.id, 'trace.ndjson'));

describe('a run in the simulator', () => {
  it('is replayed exactly by its seed, and differs for another seed', async () => {
    const [first, again, other] = [await run({}), await run({}), await run({ seed: 4 })];
    expect(first.verdict).toBe('valid');
    expect(again.streamHash).toBe(first.streamHash);
    expect(other.streamHash).not.toBe(first.streamHash);
  });

  it.each(['raft', 'pbft', 'multiraft'])('of %s has the report that its files alone give', async (system) => {
    const path = join(folder, (await run({ system, timeLimitMs: 8000, rate: 20 })).id);
    expect(readFileSync(join(path, 'report.html'), 'utf8') === (await renderHtml(path))).toBe(true);
  });

  it('can be checked again from its files, with the same verdicts for history and trace', async () => {
    const record = await run({ systemOptions: { mutant: 'persist-nothing' } });
    expect(record.verdict).toBe('invalid');
    const checked = await checkFile(join(folder, record.id), {
      catalogue: await loadCatalogue(folder),
      budgetMs: 60_000,
    });
    const judged = record.checks.filter(({ checker }) => checked.checks.some((check) => check.checker === checker));
    expect(checked.checks.map(({ verdict }) => verdict)).toEqual(judged.map(({ verdict }) => verdict));
    expect(checked.notes).toEqual(['not checked again: evidence (valid in the run)']);
  });

  it('whose report cannot be written is still invalid if there is a violation, and otherwise unknown', async () => {
    const inTheWay = ({ phase }: Progress) => {
      if (phase !== 'reporting') return;
      const [name = 'no run'] = new ResultsStore(folder).names().slice(-1);
      mkdirSync(join(folder, name, 'report.html'), { recursive: true });
    };
    const invalid = await run({ systemOptions: { reads: 'follower' } }, false, inTheWay);
    expect(invalid).toMatchObject({ verdict: 'invalid', error: { code: 'harness' } });
    expect(await run({ seed: 5 }, false, inTheWay)).toMatchObject({ verdict: 'unknown', error: { code: 'harness' } });
  });

  it('of a campaign keeps its trace only if it is not valid', async () => {
    const valid = await run({}, true);
    expect(existsSync(traceOf(valid))).toBe(false);
    const checked = await checkFile(join(folder, valid.id), {
      catalogue: await loadCatalogue(folder),
      budgetMs: 60_000,
    });
    expect(checked.notes.join()).toContain('no trace.ndjson');
    const invalid = await run({ systemOptions: { reads: 'follower' } }, true);
    expect(invalid.verdict).toBe('invalid');
    expect(existsSync(traceOf(invalid))).toBe(true);
  });

  it('whose trace was deleted keeps the violations that only the trace shows', async () => {
    const record = await run({ systemOptions: { mutant: 'persist-ack-before-fsync' } }, () => true);
    expect(existsSync(traceOf(record))).toBe(false);
    const { verdict, checks } = await checkFile(join(folder, record.id), {
      catalogue: await loadCatalogue(folder),
      budgetMs: 60_000,
    });
    expect(verdict).toBe('invalid');
    expect(checks.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind))).toContain('AckImpliesDurable');
  });

  it('takes little room: its history and trace are compressed', async () => {
    const { id } = await run({ timeLimitMs: 20_000, rate: runOptions({ system: 'raft' }).rate });
    const names = readdirSync(join(folder, id)).sort();
    expect(names).toEqual(['history.ndjson.gz', 'liveness.ndjson', 'report.html', 'run.json', 'trace.ndjson.gz']);
    const bytes = names.map((name) => statSync(join(folder, id, name)).size).reduce((sum, size) => sum + size, 0);
    // A default run is three times as long, and may take 5 MB.
    expect(bytes).toBeLessThan(5e6 / 3);
  });
});
