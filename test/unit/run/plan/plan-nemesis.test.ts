import { expect, it } from 'vitest';
import { z } from 'zod';
import clock from '../../../../nemeses/clock.js';
import packet from '../../../../nemeses/packet.js';
import { defineNemesis } from '../../../../src/core/contracts/nemesis.js';
import type { FaultKind } from '../../../../src/core/ports/faults.js';
import { simBackend } from '../../../../src/guests/sim-backend.js';
import type { Catalogue } from '../../../../src/run/catalogue/catalogue.js';
import { executeRun } from '../../../../src/run/execution/execute-run.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import { planRun } from '../../../../src/run/plan/plan-run.js';
import raft from '../../../../src/systems/raft.js';
import register from '../../../../workloads/register.js';

/** Draws its faults without regard to what the backend supports, and has no option for their kind. */
const dice = defineNemesis({
  name: 'dice',
  description: 'Pauses somebody, or makes a clock run fast.',
  options: packet.options.pick({ links: true }),
  needs: () => ['pause', 'clock-rate'],
  disturbsLeader: false,
  next: ({ random, nodes }) => {
    const struck = [random.pick(nodes)];
    return {
      faults: [random.chance(0.2) ? { kind: 'pause', nodes: struck } : { kind: 'clock-rate', nodes: struck, rate: 2 }],
    };
  },
});

/** A catalogue whose simulator cannot inject these kinds of fault. */
function without(...kinds: readonly FaultKind[]): Catalogue {
  const backend: typeof simBackend = {
    ...simBackend,
    start: (options) => simBackend.start(options),
    abilities: async (system) => ({
      ...(await simBackend.abilities(system)),
      ...Object.fromEntries(kinds.map((kind) => [kind, { able: false, reason: `${kind} is too much for it` }])),
    }),
  };
  return {
    systems: new Map([['raft', raft]]),
    workloads: new Map([['register', register]]),
    nemeses: new Map([clock, packet, dice].map((nemesis) => [nemesis.name, nemesis])),
    backends: new Map([['sim', backend]]),
  };
}

const LOAD = { nodes: 3, rate: 20, timeLimitMs: 15_000 };

const run = (catalogue: Catalogue, name: string, options: Record<string, unknown> = {}) =>
  executeRun(
    runOptions({
      system: 'raft',
      nemeses: [{ name, options: { interval: '500ms', duration: '500ms', ...options } }],
      ...LOAD,
    }),
    { catalogue, signal: new AbortController().signal, onProgress: () => {} },
  );

it.each([
  ['packet', ['delay', 'loss'], ['duplicate', 'reorder']],
  ['clock', ['clock-jump'], ['clock-rate']],
  ['dice', ['pause'], ['clock-rate']],
] satisfies [string, FaultKind[], FaultKind[]][])(
  '%s injects the faults that the backend supports, and the run names the others',
  async (name, possible, impossible) => {
    const record = await run(without(...impossible), name);
    expect(record.error).toBeUndefined();
    expect(Object.keys(record.counts.faults).sort()).toEqual(possible);
    expect(record.verdict).toBe('valid');
    const told = `These faults of ${name} are not supported here, so they were not tested: ${impossible.join(' and ')}.`;
    const reasons = impossible.map((kind) => `Reason for ${kind}: ${kind} is too much for it.`);
    expect(record.narrative.join(' ')).toContain([told, ...reasons].join(' '));
    expect(record.facts.notTested).toContain(`${name} without ${impossible[0]} (${impossible[0]} is too much for it)`);
  },
);

it('a fault named by the user and not supported is an error before the run, with the reason', async () => {
  await expect(run(without('duplicate', 'reorder'), 'packet', { kind: 'duplicate' })).rejects.toMatchObject({
    code: 'unsupported',
    message: expect.stringContaining('duplicate (duplicate is too much for it)'),
    wayOut: expect.stringContaining('possible here: delay, loss'),
  });
  await expect(run(without('clock-jump', 'clock-rate'), 'clock')).rejects.toMatchObject({ code: 'unsupported' });
});

it('a nemesis of the defaults is left out if the backend supports none of its faults, and the run says so', async () => {
  const nemeses = [
    { name: 'clock', options: {}, ifPossible: true },
    { name: 'packet', options: { kind: 'delay' } },
  ];
  const record = await executeRun(runOptions({ system: 'raft', nemeses, ...LOAD }), {
    catalogue: without('clock-jump', 'clock-rate'),
    signal: new AbortController().signal,
    onProgress: () => {},
  });
  expect(record.options.nemeses.map(({ name }) => name)).toEqual(['packet']);
  expect(record.narrative.join(' ')).toContain(
    'of clock are not supported here, so they were not tested: clock-jump and clock-rate.',
  );
  expect(record.verdict).toBe('valid');
});

it('the run mentions no untested fault if the backend supports all', async () => {
  const record = await run(without(), 'packet');
  expect(record.narrative.join(' ')).not.toMatch(/not tested/i);
  expect(record.facts.notTested).toBeUndefined();
});

it('a nemesis ends after the given number of rounds', async () => {
  const { counts } = await run(without(), 'packet', { kind: 'loss', rounds: 2 });
  expect(counts.faults.loss?.injected).toBe(2);
});

it("a nemesis's own option `rounds` keeps its meaning", async () => {
  const nemesis = { ...clock, options: clock.options.extend({ rounds: z.enum(['few', 'many']).default('few') }) };
  const catalogue = { ...without(), nemeses: new Map([['clock', nemesis]]) };
  const options = runOptions({ system: 'raft', nemeses: [{ name: 'clock', options: { rounds: 'many' } }] });
  const [planned] = (await planRun(options, catalogue)).nemeses;
  expect(planned?.options.rounds).toBe('many');
  expect(planned?.rounds).toBeUndefined();
});
