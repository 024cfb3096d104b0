import { afterEach, describe, expect, it, vi } from 'vitest';
import { NetworkLink } from '../../../src/backends/network/network.js';
import { SimDisk } from '../../../src/backends/sim/disk.js';
import type { FaultKind } from '../../../src/core/ports/faults.js';
import { simBackend } from '../../../src/guests/sim-backend.js';
import { EXAMPLES } from '../../contract/examples.js';
import { expectPromisesKept, startWitnesses } from '../../contract/promises.js';
import { hostedWitness } from '../../contract/witness/systems.js';
import { type Mutation, neverHeals, onLinks, pretends } from './injectors.setup.js';

afterEach(() => vi.restoreAllMocks());

describe('the contract of backends notices', () => {
  const { transmit } = NetworkLink.prototype;
  const disorder: Mutation = () =>
    vi.spyOn(NetworkLink.prototype, 'transmit').mockImplementation(function (this: NetworkLink, packet) {
      this.faults.reorderings[0] = { probability: 0.1, byUs: 50_000 };
      this.changed();
      transmit.call(this, packet);
    });
  const losesAll: Mutation = () =>
    vi.spyOn(SimDisk.prototype, 'losePower').mockImplementation(function (this: SimDisk) {
      this.empty();
      return { bytes: 0, each: [] };
    });

  async function contract(kind: FaultKind): Promise<void> {
    await using cluster = await startWitnesses(simBackend, hostedWitness);
    await expectPromisesKept(cluster, hostedWitness, EXAMPLES[kind]);
  }

  it.each<[string, FaultKind, Mutation, RegExp]>([
    ['a cut that only pretends', 'cut', pretends, /messages that passed/],
    ['a pause that only pretends', 'pause', pretends, /messages that passed/],
    ['a kill that only pretends', 'kill', pretends, /messages that passed/],
    ['a heal that does not heal', 'cut', neverHeals, /nothing passes/],
    ['a cut that stays on the books', 'cut', onLinks((faults) => Object.assign(faults, { cuts: 1 })), /nothing passes/],
    ['a link that reorders by itself', 'cut', disorder, /messages out of order/],
    ['a power failure that loses what was synced', 'power', losesAll, /^n3: expected/],
  ])('%s', async (_, kind, mutate, complaint) => {
    await contract(kind);
    mutate();
    await expect(contract(kind)).rejects.toThrow(complaint);
  });
});
