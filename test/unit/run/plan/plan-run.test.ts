import { expect, it } from 'vitest';
import type { AssayError } from '../../../../src/core/kernel/errors.js';
import { loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import { planRun } from '../../../../src/run/plan/plan-run.js';

it.each([
  ['no nemesis', []],
  ['the default nemeses', [{ name: 'kill', options: {}, ifPossible: true }]],
])('a system that the backend cannot run is an error before the run, with %s', async (_, nemeses) => {
  const options = runOptions({ system: 'etcd', backend: 'process', nemeses });
  await expect(planRun(options, await loadCatalogue('.'))).rejects.toMatchObject({
    code: 'unsupported',
    message: expect.stringMatching(/^backend process cannot run etcd: .*--backend docker/),
  });
});

async function wayOutOf(options: Parameters<typeof runOptions>[0]): Promise<string | undefined> {
  const planned = planRun(runOptions(options), await loadCatalogue(undefined));
  await expect(planned).rejects.toMatchObject({ code: 'unsupported' });
  return await planned.then(
    () => undefined,
    (error: AssayError) => error.wayOut,
  );
}

it.each([
  ['clock', {}],
  ['stall', {}],
  ['disk', { kind: 'sync-error' }],
  ['packet', { kind: 'reset' }],
  ['kill', { cue: 'disk' }],
  ['kill', { at: 'any-file' }],
])('Docker refuses %s %j for etcd, and points to the simulator', async (name, options) => {
  expect(await wayOutOf({ system: 'etcd', backend: 'docker', nemeses: [{ name, options }] })).toMatch(
    /^Pass --backend sim, which can do this with etcd\. Or /,
  );
});

it('a refusal points to no backend that lacks the fault too', async () => {
  const nemeses = [{ name: 'stall', options: {} }];
  expect(await wayOutOf({ system: 'raft', backend: 'docker', nemeses })).not.toContain('--backend');
});
