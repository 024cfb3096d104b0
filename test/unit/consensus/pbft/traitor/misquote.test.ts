import { describe, expect, it } from 'vitest';
import type { PbftMessage, Status } from '../../../../../src/consensus/pbft/messages.js';
import type { Behaviour } from '../../../../../src/core/ports/traitors.js';
import { Cast } from '../cast.js';
import { sentTo, Turned } from './turned.js';

const cast = new Cast();
const BACKUPS = ['n3', 'n4'];

/**
 * The messages that n2 gets from the traitor n1, over several seeds. n1 has received `heard`, and its correct replica
 * sends `said`.
 */
function told(behaviour: Behaviour, heard: readonly PbftMessage[], said: readonly PbftMessage[]): PbftMessage[] {
  return Array.from({ length: 20 }, (_, seed) => {
    const turned = new Turned(cast, behaviour, ['n2'], seed);
    turned.correct.view = 4;
    for (const message of heard) turned.hears('n3', message);
    const effects = said.flatMap((message) => turned.broadcasts(message));
    const ticks = Array.from({ length: 8 }, () => turned.edge.step({ kind: 'timer', timer: 'traitor-fuzz' }, 0));
    return sentTo('n2', [...effects, ...ticks.flat()]);
  }).flat();
}

const first = cast.proposal('n1', 1, [cast.request('c1')], 4);
const second = cast.proposal('n1', 2, [cast.request('c2')], 4);

describe('misquote', () => {
  const votes = BACKUPS.map((node) => cast.prepare(node, 1, first.digest, 4));

  it("backs an earlier batch at a new sequence number with the others' votes for the old one", () => {
    const sent = told('misquote', votes, [first, second]);
    expect(sent).toContainEqual(expect.objectContaining({ type: 'PrePrepare', sequence: 2, digest: first.digest }));
    expect(sent).toContainEqual({ ...votes[0], sequence: 2 });
    expect(sent).toContainEqual({ ...votes[0], view: 5 });
  });

  it('proves a claim with PREPAREs that others have really signed, in another view', () => {
    const { requests: _, ...prePrepare } = first;
    const claim = { sequence: 1, view: 4, digest: first.digest, proof: { prePrepare, prepares: votes } };
    const earlier = BACKUPS.map((node) => cast.prepare(node, 1, first.digest, 1));
    const proofs = told('misquote', earlier, [cast.viewChange('n1', 5, [claim])]).flatMap((message) =>
      message.type === 'ViewChange' && cast.isAuthenticTo('n2', message)
        ? message.prepared.map(({ proof }) => proof)
        : [],
    );
    expect(proofs).toContainEqual({ prePrepare, prepares: earlier });
  });

  it("begins its view with the others' VIEW-CHANGEs for an earlier one", () => {
    const earlier = BACKUPS.map((node) => cast.viewChange(node, 2));
    const viewChanges = expect.arrayContaining(earlier);
    expect(told('misquote', earlier, [])).toContainEqual(
      expect.objectContaining({ type: 'NewView', view: 8, viewChanges }),
    );
  });
});

describe('boundary-values', () => {
  const progress = { view: 4, active: true, stable: 100, executed: 120, missing: [] };
  const status = cast.authenticator('n3').authenticate<Status>({ type: 'Status', ...progress, replica: 'n3' });
  const sent = told(
    'boundary-values',
    [status],
    Array.from({ length: 30 }, () => [{ ...second }, cast.commit('n1', 2, second.digest, 4)]).flat(),
  );
  const numbers = (type: string, field: string) =>
    sent.flatMap((message) =>
      message.type === type && cast.isAuthenticTo('n2', message)
        ? (message as unknown as Record<string, number>)[field]
        : [],
    );

  it('proposes at both watermarks and one beyond them, with a valid signature', () => {
    expect(numbers('PrePrepare', 'sequence')).toEqual(expect.arrayContaining([100, 101, 300, 301, 0, -1]));
  });

  it('votes with the limits of integers, but proposes no number that a new view would have to count up to', () => {
    expect(numbers('Commit', 'sequence')).toEqual(expect.arrayContaining([2 ** 31, Number.MAX_SAFE_INTEGER]));
    expect(numbers('PrePrepare', 'sequence').filter((sequence = 0) => sequence >= 2 ** 31 - 1)).toEqual([]);
  });
});
