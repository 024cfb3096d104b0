import { expect, it } from 'vitest';
import { isolationOf, type System } from '../../../../src/core/contracts/system.js';
import raft from '../../../../src/systems/raft.js';
import zookeeper from '../../../../src/systems/zookeeper.js';

it('the isolation level of transactions follows from the promise, unless the system states another one', () => {
  const of = (more: Partial<System>) => isolationOf({ ...raft, ...more } as System, {});
  expect(of({})).toBe('strict-serializable');
  expect(of({ promises: 'sequential' })).toBe('strong-session-serializable');
  expect(of({ promises: 'eventual' })).toBe('read-committed');
  expect(of({ isolation: 'snapshot-isolation' })).toBe('snapshot-isolation');
  expect(of({ promises: 'eventual', isolation: () => 'serializable' })).toBe('serializable');
  expect(isolationOf(zookeeper, zookeeper.options.parse({ reads: 'local' }))).toBe('read-committed');
});
