import { describe, expect, it } from 'vitest';
import type { Backend } from '../../../src/backends/cluster.js';
import { simBackend } from '../../../src/backends/sim/backend.js';
import type { Nemesis } from '../../../src/contracts/nemesis.js';
import { certify, resumeCampaign } from '../../../src/runner/certification/certify.js';
import { find, loadCatalogue } from '../../../src/runner/plugins/catalogue.js';
import { SMALL, smallEnvironment } from '../../support/small-campaign.js';

const packet = find('nemesis', 'packet', (await loadCatalogue('.')).nemeses);

/** The simulator under another name, so that it counts as real time. The probes of some runs fail. */
function unreliable(isSpoilt: (run: number) => boolean, which: 'probe' | 'undo' = 'probe'): Backend {
  let runs = 0;
  return {
    ...simBackend,
    name: 'real',
    async start(options) {
      const cluster = await simBackend.start(options);
      const inject = cluster.faults.inject.bind(cluster.faults);
      const probe = { confirmed: false, detail: 'the machine was busy' };
      if (isSpoilt(++runs))
        cluster.faults.inject = async (fault) => {
          const injected = await inject(fault);
          return which === 'probe'
            ? { ...injected, probe }
            : { ...injected, undo: () => injected.undo().then(() => probe) };
        };
      return cluster;
    },
  };
}

async function certified(backend: Backend, more: readonly Nemesis[] = [], systemOptions = {}) {
  const small = await smallEnvironment();
  const nemeses = new Map([...small.catalogue.nemeses, ...more.map((each) => [each.name, each] as const)]);
  const environment = { ...small, catalogue: { ...small.catalogue, nemeses, backends: new Map([['real', backend]]) } };
  const { record } = await certify({ ...SMALL, rate: 15, systemOptions, backends: ['real'] }, environment);
  return { record, environment };
}

describe('a campaign in real time', () => {
  it('repeats a run that tested too little, and names it', async () => {
    const { record, environment } = await certified(unreliable((run) => run === 1));
    expect(record).toMatchObject({
      verdict: 'valid',
      replaced: [{ verdict: 'unknown' }],
      progress: { done: 4, of: 4 },
    });
    expect(record.evidence?.summary).toContain(record.replaced?.[0]?.runId);
    await expect(resumeCampaign(record.id, environment)).rejects.toThrow('is complete');
  });

  it('gives up after two repetitions', async () => {
    const { record } = await certified(unreliable((run) => run >= 4));
    expect(record).toMatchObject({ verdict: 'unknown', replaced: { length: 2 } });
  });

  it('keeps a run in which a node did not come back', async () => {
    const { record } = await certified(unreliable((run) => run === 1, 'undo'));
    expect([record.verdict, record.replaced]).toEqual(['unknown', undefined]);
  });

  it('repeats nothing after a violation', async () => {
    const { record } = await certified(
      unreliable(() => true),
      [],
      { mutant: 'persist-nothing' },
    );
    expect([record.verdict, record.replaced]).toEqual(['invalid', undefined]);
  });

  it('adds a run for a kind of fault that never got its turn', async () => {
    const next: Nemesis['next'] = (context) => {
      const kind =
        context.options.kind === 'any' ? ['delay', 'loss', 'reorder'][context.round % 3] : context.options.kind;
      return packet.next({ ...context, options: { ...context.options, kind } });
    };
    const { record } = await certified(
      unreliable(() => false),
      [{ ...packet, next }],
    );
    expect(record.runs.map(({ title }) => title)).toContain('register × packet:kind=duplicate (real, added run 1)');
    expect(record).toMatchObject({ verdict: 'valid', progress: { done: 4, of: 4 } });
  });
});
