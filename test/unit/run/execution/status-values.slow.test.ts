import { expect, it } from 'vitest';
import type { System } from '../../../../src/core/contracts/system.js';
import type { NodeStatus } from '../../../../src/core/history/events.js';
import { findPlugin, loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { performTrial } from '../../../../src/run/execution/trial.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';

const own = await loadCatalogue(undefined);
const raft = findPlugin('system', 'raft', own.systems);

/** A correct cluster's run, if the adapter changes each status in this way. */
async function trialWith(change: (status: NodeStatus) => object) {
  const status: System['status'] = async (...args) => {
    const given = await raft.status(...args);
    return given.up ? { ...given, ...change(given) } : given;
  };
  const catalogue = { ...own, systems: new Map([['mine', { ...raft, name: 'mine', status }]]) };
  const statuses: NodeStatus[] = [];
  const record = await performTrial(runOptions({ system: 'mine', nodes: 3, timeLimitMs: 2000, rate: 20 }), {
    catalogue,
    signal: new AbortController().signal,
    onEvent: (event) => event.kind === 'status' && statuses.push(event.status),
  });
  return { ...record, statuses, told: record.checks.find(({ checker }) => checker === 'plugin-errors')?.summary };
}

async function runWith(change: (status: NodeStatus) => object) {
  const { statuses, checks } = await trialWith(change);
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

it.each<[string, unknown]>([
  ['term', 'T5'],
  ['commitIndex', { index: 5 }],
  ['lastIndex', '3/17'],
  ['leader', 'n1:7000'],
  ['holdsNoReplica', 'false'],
])('refuses a status whose `%s` is %j', async (field, value) => {
  const { verdict, error } = await trialWith(() => ({ [field]: value }));
  expect([verdict, error?.code]).toEqual(['unknown', 'plugin']);
  expect(error?.message).toContain(`from status: \`${field}\` is ${JSON.stringify(value)}, not`);
});

it.each<[string, (status: NodeStatus) => unknown]>([
  ['term', () => Number.NaN],
  ['role', ({ role }) => (role === 'leader' ? 'primary' : role)],
  ['applied', () => ({ index: 5, digest: [1, 2] })],
  ['members', () => ({ voters: [{ id: 'n1' }], asOfIndex: 5 })],
  ['members', () => ({ voters: ['n1', 'n2', 'n3'] })],
])('does not pass a run whose `%s` no check could ever use', async (field, value) => {
  const { verdict, told } = await trialWith((status) => ({ [field]: value(status) }));
  expect(verdict).toBe('unknown');
  expect(told).toContain(`The \`${field}\` of system mine could not be checked`);
});

it("accepts values that only mean 'not known yet', indexes in strings, and a server's own fields", async () => {
  const { told, statuses } = await trialWith(({ leader, term, role, commitIndex = 0 }) => ({
    term: leader ? term : 'unknown',
    role: leader ? role : 'starting',
    applied: { index: String(commitIndex), digest: 'same' },
    members: ['n1', 'n2', 'n3'],
  }));
  expect(told).toBeUndefined();
  expect(statuses.at(-1)?.applied).toEqual({ index: expect.any(Number), digest: 'same' });
});

it('warns of a field that the status has only under another name', async () => {
  const { told } = await trialWith(({ commitIndex }) => ({ commitIndex: undefined, commit_index: commitIndex }));
  expect(told).toBe('Assay ignores `commit_index` in the status of system mine. Did you mean `commitIndex`?');
});
