import { expect, it } from 'vitest';
import type { System } from '../../../src/core/contracts/system.js';
import type { NodeStatus } from '../../../src/core/history/events.js';
import { findPlugin, loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { performTrial } from '../../../src/run/trial.js';

const own = await loadCatalogue(undefined);
const raft = findPlugin('system', 'raft', own.systems);

/** What a correct cluster's run records and finds, if the adapter changes each status in this way. */
async function runWith(change: (status: NodeStatus) => object) {
  const status: System['status'] = async (...args) => {
    const given = await raft.status(...args);
    return given.up ? { ...given, ...change(given) } : given;
  };
  const catalogue = { ...own, systems: new Map([['mine', { ...raft, name: 'mine', status }]]) };
  const statuses: NodeStatus[] = [];
  const { checks } = await performTrial(runOptions({ system: 'mine', nodes: 3, timeLimitMs: 2000, rate: 20 }), {
    catalogue,
    signal: new AbortController().signal,
    onEvent: (event) => event.kind === 'status' && statuses.push(event.status),
  });
  return { statuses, check: checks.find(({ checker }) => checker === 'reported-status') };
}

it.each([String, BigInt])('reads the numbers of a status that are given as %o', async (write) => {
  const { statuses, check } = await runWith(({ term = 0, commitIndex = 0 }) => ({
    term: write(term),
    commitIndex: write(commitIndex),
  }));
  expect(statuses.at(-1)?.commitIndex).toBeGreaterThanOrEqual(10);
  expect({ statuses, check }).toEqual(await runWith(() => ({})));
});

it('reads a role in capitals', async () => {
  expect(await runWith(({ role }) => ({ role: role?.toUpperCase() }))).toEqual(await runWith(() => ({})));
});

it.each([Number.NaN, 'unknown'])('takes a commit index of %o for none', async (commitIndex) => {
  expect(await runWith(() => ({ commitIndex }))).toEqual(await runWith(() => ({ commitIndex: undefined })));
});
