import { describe, expect, it } from 'vitest';
import { loadPatched } from '../../../../src/consensus/patches/load.js';
import { createPbft, DEFAULT_PBFT_OPTIONS } from '../../../../src/consensus/pbft/index.js';
import type { PbftMessage, Request } from '../../../../src/consensus/pbft/messages.js';
import type { NodeId } from '../../../../src/core/kernel/ids.js';
import { patchWith } from '../../../support/patches.js';
import { Cast, NODES } from './cast.js';
import { TestKeyring } from './keys.js';
import { sends } from './traitor/turned.js';

const cast = new Cast('macs');

/** A request of a faulty client (Clement et al., NSDI '09): its MACs convince all replicas except n4. */
function halfAuthentic(): Request {
  const request = cast.request('c1');
  if (!('macs' in request.auth)) throw new Error('a signature');
  return { ...request, auth: { macs: { ...request.auth.macs, n4: 'no MAC' } } };
}

/** The PREPAREs that n4 sends when it receives these messages, each from the given sender. */
function saidBy(mutants: readonly string[], messages: readonly (readonly [NodeId, PbftMessage])[]) {
  const options = { ...DEFAULT_PBFT_OPTIONS, authentication: 'macs' } as const;
  const pbft = loadPatched({ createPbft }, 'src/consensus/pbft/index.ts', patchWith(...mutants));
  const core = pbft.createPbft({ id: 'n4', nodes: NODES, keys: new TestKeyring('n4'), options });
  core.start([], 0);
  const effects = messages.flatMap(([from, message]) => core.step({ kind: 'receive', from, message }, 1));
  return sends(effects).flatMap(({ message }) => (message.type === 'Prepare' ? [message] : []));
}

describe('a batch with a request that this replica cannot authenticate', () => {
  const proposal = cast.proposal('n1', 1, [halfAuthentic()]);
  const [first, second] = (['n2', 'n3'] as const).map((node) => cast.prepare(node, 1, proposal.digest));
  if (!first || !second) throw new Error('no prepares');

  it('is prepared once the primary and f backups vouch for it, because one of them is correct', () => {
    expect(
      saidBy(
        [],
        [
          ['n1', proposal],
          ['n1', cast.prepare('n1', 1, proposal.digest)],
        ],
      ),
    ).toEqual([]);
    const said = saidBy(
      [],
      [
        ['n1', proposal],
        ['n2', first],
      ],
    );
    expect(said).toHaveLength(3);
    for (const prepare of said) expect(prepare).toMatchObject({ sequence: 1, digest: proposal.digest });
  });

  it('is prepared at once if their PREPAREs arrived before it', () => {
    expect(
      saidBy(
        [],
        [
          ['n2', first],
          ['n3', second],
          ['n1', proposal],
        ],
      ),
    ).toHaveLength(3);
  });

  it('is never prepared by a replica that does not believe f+1 others, so one faulty client can stop such replicas', () => {
    expect(
      saidBy(
        ['pbft-mac-attack'],
        [
          ['n1', proposal],
          ['n2', first],
          ['n3', second],
        ],
      ),
    ).toEqual([]);
  });
});
