import { expect, it } from 'vitest';
import { fixedFiles } from '../../../../src/guests/linux/machine/machine-files.js';

it('a host name that replicas share means each of them to itself', () => {
  const addresses = new Map([['db', '10.0.0.1']]);
  const files = fixedFiles({
    name: 'db',
    address: '10.0.0.2',
    addresses,
    bootId: Array<number>(16).fill(0),
    processors: 1,
  });
  expect(files['/etc/hosts']).toContain('10.0.0.2 db\n');
});
