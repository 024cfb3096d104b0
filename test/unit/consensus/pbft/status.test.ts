import { expect, it } from 'vitest';
import { createPbft, DEFAULT_PBFT_OPTIONS } from '../../../../src/consensus/pbft/index.js';
import { Cast, NODES } from './cast.js';
import { TestKeyring } from './keys.js';

it('a new primary reports its view only when a crash can no longer erase it', () => {
  const core = createPbft({ id: 'n2', nodes: NODES, keys: new TestKeyring('n2'), options: DEFAULT_PBFT_OPTIONS });
  core.start([], 0);
  for (const from of ['n3', 'n4']) core.step({ kind: 'receive', from, message: new Cast().viewChange(from, 1) }, 1);
  expect(core.status()).toMatchObject({ role: 'candidate', term: 0 });
  core.step({ kind: 'persisted', token: 1 }, 2);
  expect(core.status()).toMatchObject({ role: 'leader', term: 1 });
});
