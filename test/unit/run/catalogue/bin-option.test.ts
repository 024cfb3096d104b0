import { expect, it } from 'vitest';
import { z } from 'zod';
import { programOf } from '../../../../src/guests/hosting/programs.js';
import { withBinOption } from '../../../../src/run/catalogue/bin-option.js';
import { findSystem, loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { parseOptions } from '../../../../src/run/catalogue/parse-options.js';

it('--bin replaces only the file of a node that talks in lines, although its arguments hold all options', async () => {
  const catalogue = await loadCatalogue(undefined);
  const programWith = (systemOptions: Record<string, string>) => {
    const system = findSystem({ system: 'etcd-raft', systemOptions }, catalogue);
    return programOf(system, parseOptions('etcd-raft', system.options, systemOptions));
  };
  expect(programWith({ bin: './node' })).toEqual({ ...programWith({}), file: './node', library: undefined });
});

it('a schema of zod 4.0 gets --bin, and keeps its refinements', async () => {
  const system = findSystem({ system: 'etcd-raft' }, await loadCatalogue(undefined));
  const schema = z.object({ size: z.number() }).refine(({ size }) => size > 0, 'must be positive');
  Object.defineProperty(schema, 'safeExtend', { value: undefined });
  const { options } = withBinOption({ ...system, options: schema });
  expect(options.parse({ size: 1, bin: './node' })).toEqual({ size: 1, bin: './node' });
  expect(() => options.parse({ size: 0 })).toThrow('must be positive');
});
