import { expect, it } from 'vitest';
import { programOf } from '../../../../src/guests/hosting/programs.js';
import { findSystem, loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { parseOptions } from '../../../../src/run/catalogue/parse-options.js';

it('--bin replaces only the file of a node that talks in lines, although its arguments hold all options', async () => {
  const catalogue = await loadCatalogue(undefined);
  const programWith = (systemOptions: Record<string, string>) => {
    const system = findSystem({ system: 'etcd-raft', systemOptions }, catalogue);
    return programOf(system, parseOptions('etcd-raft', system.options, systemOptions));
  };
  expect(programWith({ bin: './node' })).toEqual({ ...programWith({}), file: './node' });
});
