import { expect, it } from 'vitest';
import { abilitiesFor } from '../../../../../src/backends/process/abilities.js';
import { processBackend } from '../../../../../src/backends/process/backend.js';
import type { SearchOptions } from '../../../../../src/campaign/loop/search.js';
import { hunt } from '../../../../../src/campaign/strategies/hunt/hunt.js';
import { REAL_TIME_TRAITS } from '../../../../../src/core/contracts/traits.js';
import type { RunOptions } from '../../../../../src/results/store/run-record.js';
import { type Catalogue, findPlugin, loadCatalogue } from '../../../../../src/run/catalogue/catalogue.js';
import { imaginaryPool, withImaginaryServers } from '../../../../support/campaign-runs.js';
import { smallEnvironment } from '../../../../support/small-campaign.js';

const all = await loadCatalogue('.');
const abilities = async () => ({ ...abilitiesFor(undefined), maintenance: { able: true } as const });
const imaginary = findPlugin('backend', 'sim', withImaginaryServers(all).backends);
const testCommands = { folder: '.', machines: ['n1'] };
const catalogue: Catalogue = {
  ...all,
  systems: new Map([...all.systems, ['etcd', { ...findPlugin('system', 'etcd', all.systems), testCommands }]]),
  backends: new Map([
    ['process', { ...processBackend, abilities: async () => abilitiesFor(undefined) }],
    ['other', { ...imaginary, name: 'other', traits: REAL_TIME_TRAITS, abilities }],
  ]),
};

const COMMANDS = { workload: { name: 'test-commands', options: {} } };
const processes = (durable: boolean) => ({
  system: 'maelstrom',
  backend: 'process',
  systemOptions: { bin: process.execPath, durable },
});

/** The nemeses of each run of a hunt. */
async function nemesesIn(options: Partial<SearchOptions>): Promise<RunOptions['nemeses'][]> {
  const made: RunOptions['nemeses'][] = [];
  const calibration = { answerMs: 7, electionMs: 400, startMs: 1, restartMs: 1, rate: 100 };
  const pool = imaginaryPool(
    1,
    () => 'valid',
    (_, request) => {
      made.push(request.options.nemeses);
      return { situations: [], ...(request.observes === 'calibration' && { calibration }) };
    },
  );
  const environment = await smallEnvironment({ catalogue, pool, runs: 60 });
  await hunt({ system: 'etcd', systemOptions: {}, backend: 'other', seed: 1, ...options }, environment);
  return made;
}

function actionsOf({ name, options }: RunOptions['nemeses'][number]): string[] {
  if (options.signal === 'term') return [options.rolling ? 'rolling' : 'stop'];
  return name === 'maintenance' ? [name] : [];
}

it.each([
  ['servers in real time', ['rolling', 'stop', 'maintenance'], {}],
  ['test commands', ['rolling', 'stop', 'maintenance'], COMMANDS],
  ['durable processes', ['rolling', 'stop'], processes(true)],
  ['processes that need not survive a restart', [], processes(false)],
  ['servers without graceful stops', ['maintenance'], { without: ['graceful-stop'] }],
])('a hunt of %s has these actions of operators: %j', async (_, actions, options) => {
  const runs = await nemesesIn(options);
  expect(new Set(runs.flat().flatMap(actionsOf))).toEqual(new Set(actions));
  // No fault keeps a node from exiting.
  const stopping = runs.filter((nemeses) => nemeses.some((each) => each.options.signal === 'term'));
  expect(stopping.flat().filter(({ name }) => name !== 'kill' && name !== 'partition')).toEqual([]);
});
