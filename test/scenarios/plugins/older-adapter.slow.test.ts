import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type Pool, RunPool } from '../../../src/campaign/runs/pool/run-pool.js';
import { certify } from '../../../src/campaign/strategies/certify/certify.js';
import type { NodeStatus } from '../../../src/core/history/events.js';
import type { NodeId } from '../../../src/core/kernel/ids.js';
import type { RunRecord } from '../../../src/results/store/run-record.js';
import { STATUS_ONLY_NOTE } from '../../../src/results/verdict/status-alone.js';
import { type Catalogue, findPlugin, loadCatalogue, withPlugins } from '../../../src/run/catalogue/catalogue.js';
import { executeRun } from '../../../src/run/execution/execute-run.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { SMALL, smallEnvironment } from '../../support/small-campaign.js';

const catalogue = await loadCatalogue('test');
const raft = findPlugin('system', 'raft', catalogue.systems);

/** The correct Raft with an adapter that counts the entries of each term on some nodes. */
function systemsWith(countsByTerm: (node: NodeId) => boolean): Catalogue['systems'] {
  const startsOfRuns = new Map<object, Map<number, number>>();
  const status: typeof raft.status = async (requests, node, ...rest): Promise<NodeStatus> => {
    const real = await raft.status(requests, node, ...rest);
    const { term, commitIndex } = real;
    if (term === undefined || commitIndex === undefined || !countsByTerm(node)) return real;
    const starts = startsOfRuns.get(requests) ?? new Map<number, number>();
    startsOfRuns.set(requests, starts);
    if (!starts.has(term)) starts.set(term, commitIndex);
    return { ...real, commitIndex: Math.max(0, commitIndex - (starts.get(term) ?? 0)) };
  };
  return new Map([['raft', { ...raft, status }]]);
}

const nemeses = ['partition', 'kill'].map((name) => ({ name, options: {} }));
const WITH_NEW_TERMS = runOptions({ system: 'raft', nodes: 3, nemeses, timeLimitMs: 25_000, rate: 15, seed: 1 });

function run(countsByTerm: (node: NodeId) => boolean): Promise<RunRecord> {
  return executeRun(WITH_NEW_TERMS, {
    catalogue: { ...catalogue, systems: systemsWith(countsByTerm) },
    signal: new AbortController().signal,
    onProgress: () => {},
  });
}

describe('an adapter whose commit index restarts with each term', () => {
  it('gets a warning, and its correct server is valid', async () => {
    const { verdict, narrative, checks } = await run(() => true);
    expect(checks.find(({ checker }) => checker === 'catch-up')?.caveat).toBe('not-judged');
    expect(verdict).toBe('valid');
    expect(narrative[1]).toMatch(/^Warning from reported-status: The adapter's `commitIndex` seems to be a counter/);
  });

  it('on one node only is invalid, by the status alone', async () => {
    const { verdict, narrative } = await run((node) => node === 'n2');
    expect(verdict).toBe('invalid');
    expect(narrative.slice(0, 2)).toEqual([
      expect.stringContaining('n2 went back from commit index'),
      STATUS_ONLY_NOTE,
    ]);
  });

  it.each<[string, (node: NodeId) => boolean, RegExp]>([
    [
      'the warning',
      () => true,
      /Warning from reported-status in 4 of 5 runs.*Not checked, or only in part: [^.]*Catch-up[^.;]* in 4 of 5/s,
    ],
    [
      'that the violation rests on the status',
      (node) => node === 'n2',
      /Violations in 4 runs: This rests on the nodes/,
    ],
  ])('has a certificate that says %s', async (_, countsByTerm, caveat) => {
    const small = withPlugins(catalogue, ({ name }) => ['register', 'partition'].includes(name));
    const systems = systemsWith(countsByTerm);
    const whole = { ...catalogue, systems };
    const here = new RunPool(0, whole);
    // Not every drawn run shows the counter, so each of the four with faults is the run of the tests above.
    const perform: Pool['perform'] = ({ options, ...request }, given) =>
      here.perform(
        { ...request, options: options.nemeses.length > 0 ? WITH_NEW_TERMS : options },
        { ...given, catalogue: whole },
      );
    const pool = { width: () => 1, close: () => here.close(), perform };
    const environment = await smallEnvironment({ catalogue: { ...small, systems }, pool });
    const { folder } = await certify({ ...SMALL, rate: 4 }, environment);
    for (const page of ['certificate.txt', 'certificate.html']) {
      expect(readFileSync(join(folder, page), 'utf8')).toMatch(caveat);
    }
  });
});
