import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { deleteResult, deleteWithRuns, resultsToDelete } from '../../../../src/results/store/clean-results.js';
import { ResultsStore } from '../../../../src/results/store/results.js';

const DAY_MS = 86_400_000;
const NOW_MS = Date.UTC(2026, 11, 21);
let folder: string;
let store: ResultsStore;

function write(id: string, file: string, ageDays: number, record: object = {}): void {
  mkdirSync(join(folder, id));
  const path = join(folder, id, file);
  writeFileSync(path, JSON.stringify({ format: 1, id, finished: true, ...record }));
  utimesSync(path, NOW_MS / 1000, (NOW_MS - ageDays * DAY_MS) / 1000);
}

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'assay-clean-'));
  store = new ResultsStore(folder);
  write('1-run', 'run.json', 50);
  write('2-campaign', 'campaign.json', 40, { runs: [{ runId: '3-of-campaign' }] });
  write('3-of-campaign', 'run.json', 40);
  write('4-hunt', 'hunt.json', 30, { runs: { valid: 9 }, failures: [{ smallest: { runId: '5-of-hunt' } }, {}] });
  write('5-of-hunt', 'run.json', 30);
  write('6-run', 'run.json', 20);
  mkdirSync(join(folder, '0-mine'));
  writeFileSync(join(folder, '0-mine', 'run.json'), '{"id": "another"}');
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const old = (keep: Parameters<typeof resultsToDelete>[1]) => resultsToDelete(store, keep, NOW_MS).map(({ id }) => id);

describe('results to delete', () => {
  it('are the oldest; campaigns and hunts count once and keep their runs; other folders stay', () => {
    expect(old({ newest: 2 })).toEqual(['1-run', '2-campaign', '3-of-campaign']);
    expect(old({ newest: 3 })).toEqual(['1-run']);
    expect(old({ newest: 0 })).toHaveLength(6);
  });

  it('are those that did not change since a time', () => {
    expect(old({ sinceMs: NOW_MS - 35 * DAY_MS })).toEqual(['1-run', '2-campaign', '3-of-campaign']);
  });

  it('are neither the latest result nor one that is still being written', () => {
    symlinkSync('1-run', join(folder, 'latest'));
    write('7-running', 'run.json', 0, { finished: false });
    write('8-killed', 'run.json', 1, { finished: false });
    expect(old({ newest: 0 })).not.toContain('1-run');
    expect(old({ newest: 0 })).not.toContain('7-running');
    expect(old({ newest: 0 })).toContain('8-killed');
  });

  it('are never a part of a campaign whose last run is the latest result', () => {
    symlinkSync('3-of-campaign', join(folder, 'latest'));
    expect(old({ newest: 0 })).toEqual(['1-run', '4-hunt', '5-of-hunt', '6-run']);
  });

  it('are deleted with all their files', () => {
    mkdirSync(join(folder, '1-run', 'nodes'));
    deleteResult(store, '1-run');
    expect(existsSync(join(folder, '1-run'))).toBe(false);
    expect(store.names()).toContain('6-run');
  });
});

describe('deleting one result', () => {
  it('takes the runs of a campaign with it, except those that another needs', () => {
    write('7-merged', 'campaign.json', 1, {
      runs: [{ runId: '3-of-campaign' }, { runId: '6-run' }, { runId: '../x' }],
    });
    expect(deleteWithRuns(store, '7-merged', NOW_MS)).toEqual(['6-run', '7-merged']);
    expect(store.names()).toEqual(['0-mine', '1-run', '2-campaign', '3-of-campaign', '4-hunt', '5-of-hunt']);
  });

  it('takes the stories of a hunt and the replaced runs of a campaign with them', () => {
    write('7-hunt', 'hunt.json', 1, { failures: [{ story: { runId: '6-run' } }] });
    write('8-campaign', 'campaign.json', 1, { runs: [], replaced: [{ runId: '1-run' }] });
    expect(deleteWithRuns(store, '7-hunt', NOW_MS)).toContain('6-run');
    expect(deleteWithRuns(store, '8-campaign', NOW_MS)).toContain('1-run');
  });

  it('refuses parts, foreign folders, and what is still being written', () => {
    write('7-running', 'run.json', 0, { finished: false });
    write('8-reporting', 'run.json', 0);
    writeFileSync(join(folder, '8-reporting', 'history.ndjson'), '');
    const before = store.names();
    expect(() => deleteWithRuns(store, '5-of-hunt', NOW_MS)).toThrow('is a part of 4-hunt');
    expect(() => deleteWithRuns(store, '0-mine', NOW_MS)).toThrow('Assay wrote no run or campaign named');
    expect(() => deleteWithRuns(store, '7-running', NOW_MS)).toThrow('may still be running');
    expect(() => deleteWithRuns(store, '8-reporting', NOW_MS)).toThrow('may still be running');
    expect(store.names()).toEqual(before);
    expect(deleteWithRuns(store, '7-running', NOW_MS + DAY_MS)).toEqual(['7-running']);
  });

  it('moves `latest` to the newest that is left', () => {
    for (const id of ['20261201T000000-a', '20261202T000000-b']) write(id, 'run.json', 1);
    symlinkSync('20261202T000000-b', join(folder, 'latest'));
    deleteWithRuns(store, '20261202T000000-b', NOW_MS);
    expect(store.latest()).toBe('20261201T000000-a');
  });
});
