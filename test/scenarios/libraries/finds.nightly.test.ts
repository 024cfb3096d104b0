import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { readScheduleFile } from '../../../src/results/store/schedule-file.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { performTrial } from '../../../src/run/execution/trial.js';
import { lacksRaftLibraries } from '../../support/libraries.js';

const environment = { catalogue: await loadCatalogue('.'), signal: new AbortController().signal };
const folder = fileURLToPath(new URL('../../../src/systems/libraries/finds/', import.meta.url));

/**
 * How many seeds to try. With another version of Go, a seed gives other timeouts, so the stored faults need another
 * seed to show the bug.
 */
const SEEDS = 300;

describe.skipIf(await lacksRaftLibraries())('the stored schedule', () => {
  it.each(readdirSync(folder).filter((name) => name.endsWith('.json')))('%s shows its violation', async (name) => {
    const options = await readScheduleFile(folder + name);
    const rule = options.schedule.shows?.rule as string;
    const seen = new Set<string>();
    for (let other = 0; other < SEEDS && !seen.has(rule); other++) {
      const { checks } = await performTrial({ ...options, seed: other === 0 ? options.seed : other }, environment);
      for (const { kind } of checks.flatMap(({ anomalies }) => anomalies)) seen.add(kind);
    }
    expect([...seen]).toContain(rule);
  });
});
