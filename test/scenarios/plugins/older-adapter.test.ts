import { describe, expect, it } from 'vitest';
import type { NodeStatus } from '../../../src/history/events.js';
import type { NodeId } from '../../../src/kernel/ids.js';
import { STATUS_ALONE } from '../../../src/report/status-alone.js';
import { find, loadCatalogue } from '../../../src/runner/plugins/catalogue.js';
import { runOptions } from '../../../src/runner/run/defaults.js';
import { executeRun } from '../../../src/runner/run/execute-run.js';
import type { RunRecord } from '../../../src/store/run-record.js';

const catalogue = await loadCatalogue('test');
const raft = find('system', 'raft', catalogue.systems);

/** Runs the correct Raft with an adapter that counts the entries of each term on some nodes. */
function run(countsByTerm: (node: NodeId) => boolean): Promise<RunRecord> {
  const starts = new Map<number, number>();
  const status: typeof raft.status = async (requests, node, ...rest): Promise<NodeStatus> => {
    const real = await raft.status(requests, node, ...rest);
    const { term, commitIndex } = real;
    if (term === undefined || commitIndex === undefined || !countsByTerm(node)) return real;
    if (!starts.has(term)) starts.set(term, commitIndex);
    return { ...real, commitIndex: Math.max(0, commitIndex - (starts.get(term) ?? 0)) };
  };
  const nemeses = ['partition', 'kill'].map((name) => ({ name, options: {} }));
  return executeRun(runOptions({ system: 'raft', nodes: 3, nemeses, timeLimitMs: 25_000, rate: 50, seed: 1 }), {
    catalogue: { ...catalogue, systems: new Map([['raft', { ...raft, status }]]) },
    signal: new AbortController().signal,
    onProgress: () => {},
  });
}

describe('an adapter whose commit index restarts with each term', () => {
  it('gets a warning, and its correct server is valid', async () => {
    const { verdict, narrative, checks } = await run(() => true);
    expect(checks.find(({ checker }) => checker === 'catch-up')?.caveat).toBe('not-judged');
    expect(verdict).toBe('valid');
    expect(narrative[1]).toMatch(/^Warning of reported-status: The adapter's `commitIndex` seems to be a counter/);
  });

  it('on one node only is invalid, by the status alone', async () => {
    const { verdict, narrative } = await run((node) => node === 'n2');
    expect(verdict).toBe('invalid');
    expect(narrative.slice(0, 2)).toEqual([expect.stringContaining('n2 fell back from commit index'), STATUS_ALONE]);
  });
});
