import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { System } from '../../../src/core/contracts/system.js';
import { run } from '../../../src/library.js';
import { findPlugin, loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { DURABLE_RAFT } from '../../support/durable-raft.js';
import { temporaryFolder } from '../../support/program.js';

const all = await loadCatalogue('.');
const agreeing: System = {
  ...findPlugin('system', 'maelstrom', all.systems),
  changeMembership: async () => ({ confirmed: true, detail: 'it agrees' }),
};
const catalogue = { ...all, systems: new Map([['maelstrom', agreeing]]) };

it('an empty server that refuses to join leaves the run unknown, but one that cannot restart has crashed', async () => {
  const bin = join(temporaryFolder(), 'node.cjs');
  const refusesLater = 'if (Date.now() > Date.UTC(2025, 0, 1, 0, 0, 1)) process.exit(1);';
  writeFileSync(bin, readFileSync(DURABLE_RAFT, 'utf8').replace('\n', `\n${refusesLater}\n`), { mode: 0o755 });
  const verdictWith = async (name: string, own: object) => {
    const nemeses = [{ name, options: { ...own, interval: '3s', duration: '500ms', rounds: 1 } }];
    const options = { system: 'maelstrom', systemOptions: { bin }, backend: 'sim', nodes: 3, nemeses };
    return (await run({ ...options, rate: 2, timeLimitMs: 3000, seed: 1 }, { catalogue })).verdict;
  };
  expect(await verdictWith('membership', { change: 'replace' })).toBe('unknown');
  expect(await verdictWith('kill', { target: 'one' })).toBe('invalid');
});
