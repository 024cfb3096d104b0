import { expect, it } from 'vitest';
import { ownDefaultsOf } from '../../../../src/run/plan/defaults.js';
import etcd from '../../../../src/systems/etcd.js';
import raft from '../../../../src/systems/raft.js';

it('a run takes a backend that can run its system, the simulator first', () => {
  expect([etcd, raft].map((system) => ownDefaultsOf(system).backend)).toEqual(['docker', 'sim']);
});
