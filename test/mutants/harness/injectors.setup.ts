import { vi } from 'vitest';
import { type LinkFaults, NetworkLink } from '../../../src/backends/network/network.js';
import { SimFaults } from '../../../src/backends/sim/faults/faults.js';

export type Mutation = () => unknown;

/** A mutation that calls `spoil` on a link's faults whenever they change. */
export function onLinks(spoil: (faults: LinkFaults) => unknown): Mutation {
  const { changed } = NetworkLink.prototype;
  return () =>
    vi.spyOn(NetworkLink.prototype, 'changed').mockImplementation(function (this: NetworkLink) {
      spoil(this.faults);
      changed.call(this);
    });
}

/** Links that were changed once drop every packet from then on. */
export const neverHeals: Mutation = () =>
  vi.spyOn(NetworkLink.prototype, 'changed').mockImplementation(function (this: NetworkLink) {
    this.transmit = () => {};
  });

/** Injects nothing, but reports the fault as confirmed. */
export const pretends: Mutation = () => {
  const probe = { confirmed: true, detail: '' };
  vi.spyOn(SimFaults.prototype, 'inject').mockResolvedValue({ probe, undo: async () => probe });
};
