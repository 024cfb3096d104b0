import { describe, expect, it } from 'vitest';
import { StepReplica } from '../../../../src/conformance/pbft/steps/replica.js';
import { requestsOf } from './trace.js';

function accept(replica: StepReplica, view: number, sequence: number, digest: string, isWhole = true): void {
  const slot = replica.slot(sequence);
  slot.accepted = slot.act(view, digest);
  replica.learnBatch(digest, isWhole ? requestsOf(digest) : null, sequence);
}

describe('a batch that came for a sequence number below the new stable checkpoint', () => {
  const known = (later: (replica: StepReplica) => void) => {
    const replica = new StepReplica('n1', 0, 3);
    later(replica);
    replica.stabilize(10, 'state 10');
    return { mayHave: replica.batch('d7') !== undefined, surelyHas: replica.surelyHas('d7') };
  };

  it('is forgotten', () => {
    expect(known((replica) => accept(replica, 1, 7, 'd7'))).toEqual({ mayHave: false, surelyHas: false });
  });

  it('stays if a later slot has accepted its digest before', () => {
    const after = known((replica) => {
      accept(replica, 1, 12, 'd7', false);
      accept(replica, 1, 7, 'd7');
    });
    expect(after).toEqual({ mayHave: true, surelyHas: true });
  });

  it('stays if others have decided it for a later slot', () => {
    const after = known((replica) => {
      accept(replica, 1, 7, 'd7');
      replica.slot(12).learnt = 'd7';
    });
    expect(after).toEqual({ mayHave: true, surelyHas: true });
  });

  it('may be gone if a later slot had it, and has another one now', () => {
    const after = known((replica) => {
      accept(replica, 1, 7, 'd7');
      accept(replica, 2, 12, 'd7');
      accept(replica, 3, 12, 'd12');
    });
    expect(after).toEqual({ mayHave: true, surelyHas: false });
  });
});
