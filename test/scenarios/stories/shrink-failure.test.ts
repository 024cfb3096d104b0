import { readdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { loadCatalogue } from '../../../src/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/defaults.js';
import { performTrial } from '../../../src/run/trial.js';
import { shrinkFailure } from '../../../src/shrink/shrink-failure.js';
import { ResultsStore } from '../../../src/store/results.js';
import { temporaryFolder } from '../../support/program.js';

const catalogue = await loadCatalogue('.');
const failure = { rule: 'LogSurvivesRestart', checker: 'raft-safety' };
const options = runOptions({
  ...{ system: 'raft', systemOptions: { mutant: 'persist-ignores-failed-write' }, nodes: 3, seed: 1 },
  ...{ nemeses: [{ name: 'disk', options: { kind: 'full', duration: '300ms', interval: '300ms' } }] },
  ...{ timeLimitMs: 2000, rate: 20 },
});

describe('a failure that a campaign found', () => {
  it('is told from its stored events if the user has stopped the campaign', async () => {
    const store = new ResultsStore(temporaryFolder());
    const found = await performTrial(options, { catalogue, store, signal: new AbortController().signal });
    const settings = { catalogue, store, signal: AbortSignal.abort(), keptOptions: ['mutant'], tellsStory: true };
    const { smallest, story } = await shrinkFailure(found, failure, settings);
    expect([smallest?.runId, story?.runId]).toEqual([found.id, found.id]);
    expect(story?.events.join('\n')).toMatch(/becomes leader.* out of disk space.*LogSurvivesRestart\.$/s);
    expect(readdirSync(store.path).sort()).toEqual([found.id, 'latest']);
  });
});
