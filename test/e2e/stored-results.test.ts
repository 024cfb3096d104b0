import { describe, expect, it } from 'vitest';
import { quickAssay } from '../support/quick-assay.js';
import { STORY, stored } from './stored-results.setup.js';

describe('what 0b95538 stored', () => {
  it('has runs and schedules that are reported and replayed with the same events', async () => {
    const folder = await stored();
    const report = await quickAssay(folder, ['report', STORY, '--results', 'hunt-failed', '--json']);
    expect(report.exitCode).toBe(1);
    const replay = await quickAssay(folder, ['replay', `hunt-failed/${STORY}/schedule.json`, '--json']);
    const { streamHash } = JSON.parse(report.stdout);
    expect(streamHash).toHaveLength(64);
    expect(JSON.parse(replay.stdout)).toMatchObject({ verdict: 'invalid', streamHash });
  });
});
