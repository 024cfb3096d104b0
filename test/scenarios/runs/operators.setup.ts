import { runOptions } from 'assay';
import { parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import type { System } from '../../../src/core/contracts/system.js';
import { findPlugin } from '../../../src/run/catalogue/catalogue.js';
import { CATALOGUE, played } from './played.js';

export const raft = findPlugin('system', 'raft', CATALOGUE.systems) as Required<System>;

export async function runWith(nemesis: string, fields: Partial<System> = {}, nodes = 3) {
  const nemeses = parsePluginSpecs('nemesis', nemesis);
  const options = runOptions({ system: 'raft', nodes, nemeses, seed: 1, timeLimitMs: 6000, rate: 20 });
  const run = await played(options, undefined, { ...CATALOGUE, systems: new Map([['raft', { ...raft, ...fields }]]) });
  const check = (name: string) => run.record.checks.find(({ checker }) => checker === name);
  return { ...run, options, check, faults: run.events.filter((event) => event.kind === 'fault') };
}
