import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { readScheduleFile } from '../../../src/results/store/schedule-file.js';
import { storyText } from '../../../src/results/story/storyteller.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { performTrial } from '../../../src/run/execution/trial.js';

const environment = { catalogue: await loadCatalogue('.'), signal: new AbortController().signal };
const folder = fileURLToPath(new URL('.', import.meta.url));

describe.each(readdirSync(folder).filter((name) => name.endsWith('.json')))('the schedule %s', (name) => {
  it('leads to the story beside it', async () => {
    const { story = [], verdict } = await performTrial(await readScheduleFile(folder + name), environment);
    expect(verdict).toBe('invalid');
    const transcript = folder + name.replace(/json$/, 'txt');
    if (process.env.UPDATE === '1') writeFileSync(transcript, storyText(story));
    expect(storyText(story)).toBe(readFileSync(transcript, 'utf8'));
  });

  it('does no harm without the bug', async () => {
    const options = await readScheduleFile(folder + name);
    const { mutant: _, ...systemOptions } = options.systemOptions;
    const { story, verdict } = await performTrial({ ...options, systemOptions }, environment);
    expect({ story, verdict }).toEqual({ story: undefined, verdict: 'valid' });
  });
});

it('a leader that has just heard from its successor may refuse a vote', async () => {
  const options = await readScheduleFile(`${folder}valid/deposed_leader_refuses_vote.json`);
  expect((await performTrial(options, environment)).verdict).toBe('valid');
});
