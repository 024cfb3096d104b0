import { expect, it } from 'vitest';
import { parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import { FIRST_FAULTS } from '../../../src/cli/templates/plugin-templates.js';
import { findPlugin, loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { performTrial } from '../../../src/run/execution/trial.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { sized } from '../../support/nightly.js';

const own = await loadCatalogue(undefined);
const raft = findPlugin('system', 'raft', own.systems);
const nemeses = parsePluginSpecs('nemesis', FIRST_FAULTS.crashes.flag);

it('the test of `assay new system` has the faults of the command that it prints', () => {
  expect([new Function(`return ${FIRST_FAULTS.crashes.code}`)()]).toEqual(nemeses);
});

it.each([
  ['elects a leader', {}, {}],
  ['takes seconds to elect a leader', {}, { electionTimeoutMs: 2500 }],
  ['is declared leaderless', { leaderless: true }, {}],
])('a correct system that %s passes that test with any seed', async (_, fields, systemOptions) => {
  const catalogue = { ...own, systems: new Map([['mine', { ...raft, name: 'mine', ...fields }]]) };
  for (let seed = 1; seed <= sized(2, 6); seed++) {
    const options = runOptions({ system: 'mine', systemOptions, nemeses, timeLimitMs: 15_000, rate: 20, seed });
    const { verdict, narrative } = await performTrial(options, { catalogue, signal: new AbortController().signal });
    expect(verdict, `seed ${seed}: ${narrative.join(' ')}`).toBe('valid');
  }
});
