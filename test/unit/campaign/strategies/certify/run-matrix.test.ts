import { describe, expect, it } from 'vitest';
import { matrixOf } from '../../../../../src/campaign/strategies/certify/run-matrix.js';
import { simBackend } from '../../../../../src/guests/sim-backend.js';
import { loadCatalogue } from '../../../../../src/run/catalogue/catalogue.js';
import raft from '../../../../../src/systems/raft.js';
import { temporaryFolder } from '../../../../support/program.js';

describe('the runs of a certification', () => {
  it('combine each workload with each nemesis, but run workloads with `onlyTogether` once, with all nemeses at the same time', async () => {
    const catalogue = await loadCatalogue(temporaryFolder());
    const { runs } = matrixOf('quick', 'sim', raft, await simBackend.abilities(raft), catalogue);
    const nemesesOf = (name: string) =>
      runs.filter(({ workload }) => workload === name).map((run) => run.nemeses.length);
    const all = Math.max(...nemesesOf('register'));
    expect(nemesesOf('register')).toEqual([0, ...Array.from({ length: all }, () => 1), all]);
    expect(nemesesOf('transfer')).toEqual(nemesesOf('register'));
    expect(nemesesOf('set')).toEqual([all]);
    expect(runs[0]?.workload).toBe('register');
  });
});
