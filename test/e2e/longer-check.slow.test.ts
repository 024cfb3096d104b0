import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { verifyCertificate } from '../../src/campaign/certificate/verify-certificate.js';
import { certify } from '../../src/campaign/strategies/certify/certify.js';
import type { Checker } from '../../src/core/contracts/checker.js';
import { findPlugin } from '../../src/run/catalogue/catalogue.js';
import { temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';
import { SMALL, smallCatalogue, smallEnvironment } from '../support/small-campaign.js';

const TELLS_BUDGET = `import { defineWorkload, z } from 'assay/plugin';
export default defineWorkload({
  name: 'tells-budget',
  description: 'Its check says how much time it had.',
  options: z.object({}),
  needs: ['read'],
  create: () => ({
    next: () => ({ f: 'read', key: 'x' }),
    finalReads: () => [{ f: 'read', key: 'x' }],
    checkers: () => [{
      name: 'budget',
      reads: 'history',
      observe() {},
      conclude: (ms) => ({ checker: 'budget', verdict: 'valid', summary: \`It had \${ms} ms.\`, anomalies: [], facts: {} }),
    }],
  }),
});
`;

it('a replay of a decided run has the larger budget, which a campaign may have given that run', async () => {
  const folder = temporaryFolder();
  mkdirSync(join(folder, 'workloads'));
  writeFileSync(join(folder, 'workloads/tells-budget.mjs'), TELLS_BUDGET);
  const flags = '--workload tells-budget --nemesis none --time-limit 2s --rate 30 --check-budget 1s --seed 1 --json';
  expect((await quickAssay(folder, ['run', 'raft', ...flags.split(' ')])).stdout).toContain('It had 1000 ms.');
  expect((await quickAssay(folder, ['replay', 'latest', '--json'])).stdout).toContain('It had 10000 ms.');
});

it('a certificate whose checks needed the larger budget can be verified', async () => {
  const slow: Checker = {
    name: 'slow',
    reads: 'trace',
    class: 'safety',
    observe() {},
    conclude(budgetMs) {
      const verdict = budgetMs > SMALL.checkBudgetMs ? 'valid' : 'unknown';
      return { checker: 'slow', verdict, summary: '', anomalies: [], facts: {} };
    },
  };
  const all = await smallCatalogue();
  const raft = { ...findPlugin('system', 'raft', all.systems), traceCheckers: () => [slow] };
  const catalogue = { ...all, systems: new Map([['raft', raft]]) };
  const environment = await smallEnvironment({ catalogue });
  const { folder } = await certify({ ...SMALL, rate: 3 }, environment);
  const options = { catalogue, signal: environment.signal, budgetMs: SMALL.checkBudgetMs, depth: 'replay' } as const;
  const { proved, unchecked } = await verifyCertificate(join(folder, 'certificate.json'), options);
  expect(unchecked).toEqual([]);
  expect(proved.join(' ')).toMatch(/4 of 4 simulated runs repeated, with the same events/);
});
