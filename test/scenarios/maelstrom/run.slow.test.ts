import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { defineWorkload } from '../../../src/core/contracts/workload.js';
import { check, ResultsStore, run } from '../../../src/index.js';
import { findWorkload, loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import maelstrom from '../../../src/systems/maelstrom.js';
import { z } from '../../../src/systems/plugin/index.js';
import { temporaryFolder } from '../../support/program.js';

const catalogue = await loadCatalogue(undefined);

it('a run asks every node from n0 on, and its stored verdict keeps a malformed line', async () => {
  const folder = temporaryFolder();
  const bin = join(folder, 'chatty');
  writeFileSync(bin, `#!/bin/sh\necho hello\nexec ${resolve('test/nodes/python/echo.py')}\n`, { mode: 0o755 });
  const asked = new Set<string | undefined>();
  const record = await run(
    { system: 'maelstrom', systemOptions: { bin }, workload: 'echo', nodes: 2, rate: 50, timeLimitMs: 2000, seed: 1 },
    {
      catalogue,
      store: new ResultsStore(join(folder, 'results')),
      onEvent: (event) => (event.kind === 'ok' || event.kind === 'info') && asked.add(event.node),
    },
  );
  expect(record.options).toMatchObject({ backend: 'process', firstNode: 0, operationTimeoutMs: 2000 });
  expect([...asked].sort()).toEqual(['n0', 'n1']);
  expect(record.narrative[0]).toMatch(/^At [\d.]+ s, n[01] wrote a line that is not JSON: hello\.$/);
  const again = await check(join(folder, 'results', record.id), { catalogue });
  expect(again.checks.filter(({ verdict }) => verdict === 'invalid')).toMatchObject([{ checker: 'protocol' }]);
});

it("a system's own workload displaces Assay's, but never the user's", () => {
  const own = (name: string) => maelstrom.ownWorkloads?.find((workload) => workload.name === name);
  expect(findWorkload(maelstrom, 'unique-ids', catalogue)).toBe(own('unique-ids'));
  expect(findWorkload(maelstrom, 'register', catalogue)).toBe(catalogue.workloads.get('register'));
  const create = () => ({ next: () => ({ f: 'read' }), finalReads: () => [], checkers: () => [] });
  const users = defineWorkload({ name: 'echo', description: '', options: z.object({}), needs: [], create });
  expect(findWorkload(maelstrom, 'echo', { ...catalogue, workloads: new Map([['echo', users]]) })).toBe(users);
  expect(() => findWorkload(maelstrom, 'linkv', catalogue)).toThrow('there is no workload "linkv"');
});
