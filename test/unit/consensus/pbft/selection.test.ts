import { describe, expect, it } from 'vitest';
import { RunKeys } from '../../../../src/consensus/node/keys/run-keys.js';
import { loadPatched } from '../../../../src/consensus/patches/load.js';
import { Authenticator, NULL_DIGEST } from '../../../../src/consensus/pbft/authentication.js';
import { Certificates } from '../../../../src/consensus/pbft/certificates.js';
import { DEFAULT_PBFT_OPTIONS, quorumsOf } from '../../../../src/consensus/pbft/index.js';
import type { PrePreparedClaim, PreparedClaim, ViewChange } from '../../../../src/consensus/pbft/messages.js';
import type { AuthenticationMode } from '../../../../src/consensus/pbft/options.js';
import { nodeIds } from '../../../../src/core/kernel/ids.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { patchWith } from '../../../support/patches.js';

const nodes = nodeIds(4);
const keys = new RunKeys(new Random(1), nodes);

/** Selects proposals from VIEW-CHANGEs, whose validity is not checked here. */
function certificates(authentication: AuthenticationMode, ...mutants: string[]): Certificates {
  const core = loadPatched({ Certificates }, 'src/consensus/pbft/certificates.ts', patchWith(...mutants));
  const authenticator = new Authenticator(keys.keyring('n1'), nodes, authentication);
  return new core.Certificates(nodes, quorumsOf(4), { ...DEFAULT_PBFT_OPTIONS, authentication }, authenticator);
}

const prepared = (sequence: number, view: number, digest: string): PreparedClaim => ({
  sequence,
  view,
  digest,
  proof: null,
});
const proposed = (sequence: number, view: number, digest: string): PrePreparedClaim => ({ sequence, view, digest });

function change(
  replica: string,
  stable: number,
  claims: readonly PreparedClaim[],
  prePrepared: readonly PrePreparedClaim[] = [],
): ViewChange {
  return {
    type: 'ViewChange',
    view: 9,
    stable,
    proof: [],
    prepared: claims,
    prePrepared,
    replica,
    auth: { signature: '' },
  };
}

describe('what a new view proposes by proofs (§4.4)', () => {
  const select = (changes: readonly ViewChange[], ...mutants: string[]) =>
    certificates('signatures', ...mutants).select(changes);

  it('is the batch that prepared in the highest view, because a quorum may have committed it', () => {
    const changes = [
      change('n1', 0, [prepared(1, 2, 'early')]),
      change('n2', 0, [prepared(1, 5, 'late')]),
      change('n3', 0, [prepared(1, 3, 'between')]),
    ];
    for (const order of [changes, changes.toReversed()]) {
      expect(select(order)?.proposals).toEqual([{ sequence: 1, digest: 'late' }]);
      expect(select(order, 'pbft-vc-not-highest-view-certificate')?.proposals).toEqual([
        { sequence: 1, digest: 'early' },
      ]);
    }
  });

  it('begins above the latest proven checkpoint, whatever prepared below it', () => {
    const changes = [
      change('n1', 4, []),
      change('n2', 0, [prepared(3, 1, 'a'), prepared(5, 1, 'b')]),
      change('n3', 0, []),
    ];
    expect(select(changes)).toMatchObject({ stable: 4, proposals: [{ sequence: 5, digest: 'b' }] });
    expect(select([change('n1', 4, []), change('n2', 0, [prepared(3, 1, 'a')])])?.proposals).toEqual([]);
  });

  it('is the null request for a gap below a prepared batch', () => {
    const changes = [
      change('n1', 0, [prepared(3, 1, 'c')]),
      change('n2', 0, []),
      change('n3', 0, [prepared(1, 0, 'a')]),
    ];
    const all = [
      { sequence: 1, digest: 'a' },
      { sequence: 2, digest: NULL_DIGEST },
      { sequence: 3, digest: 'c' },
    ];
    expect(select(changes)?.proposals).toEqual(all);
    expect(select(changes, 'pbft-vc-gap-without-null-request')?.proposals).toEqual([all[0], all[2]]);
  });
});

describe('what a new view proposes by claims (thesis §3.2.4)', () => {
  const select = (changes: readonly ViewChange[]) => certificates('macs').select(changes)?.proposals;
  const a = proposed(1, 2, 'a');

  it('is a batch that one replica prepared, a quorum does not contradict and f+1 pre-prepared', () => {
    const whole = [change('n1', 0, [prepared(1, 2, 'a')], [a]), change('n2', 0, [], [a]), change('n3', 0, [])];
    expect(select(whole)).toEqual([{ sequence: 1, digest: 'a' }]);
  });

  it('is undecided if only one replica reports a pre-prepare for it, because that replica may lie', () => {
    const lie = [change('n1', 0, [prepared(1, 2, 'a')], [a]), change('n2', 0, []), change('n3', 0, [])];
    expect(select(lie)).toBeUndefined();
    // Three replicas, a quorum, prepared nothing. So no request can have committed.
    expect(select([...lie, change('n4', 0, [])])).toEqual([{ sequence: 1, digest: NULL_DIGEST }]);
  });

  it('is the batch that prepared in the latest view, and undecided if two prepared in the same view', () => {
    const b = proposed(1, 5, 'b');
    const two = [
      change('n1', 0, [prepared(1, 2, 'a')], [a, b]),
      change('n2', 0, [prepared(1, 5, 'b')], [a, b]),
      change('n3', 0, []),
    ];
    expect(select(two)).toEqual([{ sequence: 1, digest: 'b' }]);
    const even = [
      change('n1', 0, [prepared(1, 5, 'a')], [proposed(1, 5, 'a'), b]),
      change('n2', 0, [prepared(1, 5, 'b')], [proposed(1, 5, 'a'), b]),
      change('n3', 0, []),
    ];
    expect(select(even)).toBeUndefined();
  });

  it('depends only on replicas whose stable checkpoint is below the sequence number', () => {
    const late = [
      change('n1', 0, [prepared(6, 2, 'f')], [proposed(6, 2, 'f')]),
      change('n2', 5, [], [proposed(6, 2, 'f')]),
    ];
    expect(select([...late, change('n3', 0, [])])).toEqual([{ sequence: 6, digest: 'f' }]);
    expect(select(late)).toBeUndefined();
  });
});
