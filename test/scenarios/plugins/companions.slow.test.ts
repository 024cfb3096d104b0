import { describe, expect, it } from 'vitest';
import { quorumUnder } from '../../../src/checkers/liveness/quorum.js';
import type { Fault } from '../../../src/core/ports/faults.js';
import { run } from '../../../src/library.js';
import { rejectCompanionFaults } from '../../../src/run/plan/companion-faults.js';
import { lacksSupervisor } from '../../support/native.js';
import { catalogueOf, SINGLE } from '../../support/short-adapters.js';

const adapter = { ...SINGLE, companions: { tools: { program: 'sleep', command: 'sleep 100' } } };
const KILL: Fault = { kind: 'kill', nodes: ['tools'] };

async function play(...all: Fault[]) {
  const faults = all.map((fault, at) => ({
    fromUs: at * 300_000,
    untilUs: (at + 0.5) * 300_000,
    nemesis: 'own',
    fault,
  }));
  const options = { system: adapter.name, timeLimitMs: 1500, rate: 50, seed: 1, schedule: { faults } };
  return run(options, { catalogue: await catalogueOf(adapter) });
}

describe.skipIf(await lacksSupervisor())('a fault that names a companion', () => {
  it('is played from a schedule, and the evidence says that no node met a fault', async () => {
    const cut: Fault = { kind: 'cut', links: [{ from: 'tools', to: 'n1' }] };
    const record = await play(KILL, { kind: 'pause', nodes: ['tools'] }, { kind: 'power', nodes: ['tools'] }, cut);
    expect(record.checks.filter(({ verdict }) => verdict !== 'valid')).toEqual([]);
    expect(record.facts.companions).toContain('tools');
    expect(record.checks.find(({ checker }) => checker === 'evidence')).toMatchObject({
      caveat: 'warning',
      summary: expect.stringContaining('The faults affected only auxiliary machines or their links'),
    });
  });

  it('is refused if it is only for nodes, or the name is wrong', async () => {
    const full: Fault = { kind: 'disk-full', nodes: ['tools'] };
    await expect(play(full)).rejects.toThrow('fault 1 of the schedule (disk-full) cannot target tools');
    await expect(play({ kind: 'kill', nodes: ['tool'] })).rejects.toThrow('names the node tool');
    const faults = rejectCompanionFaults({ inject: () => expect.unreachable() }, ['tools']);
    await expect(faults.inject(full)).rejects.toThrow('the fault disk-full of a nemesis cannot target tools');
  });

  it('leaves no quorum that must serve, because the clients may run there', () => {
    const rule = { nodes: ['n1', 'n2', 'n3'], quorum: 2 };
    expect(quorumUnder([{ kind: 'kill', nodes: ['n1'] }], rule)).toBeDefined();
    expect(quorumUnder([KILL], rule)).toBeUndefined();
  });
});
