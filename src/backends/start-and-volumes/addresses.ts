import { AssayError } from '../../core/kernel/errors.js';
import type { MachineId } from '../../core/ports/programs.js';
import type { ClusterMachine } from './machines.js';

/** The address with another last number. */
export function withLastOctet(address: string, last: number): string {
  return address.replace(/\d+$/, String(last));
}

/** Why a machine cannot have a fixed address, if another has `first`. It continues "the address …". */
export function whyNotAddress(address: string, first: string): string | undefined {
  if (/^(0|127|22[4-9]|2[3-5]\d)\.|\.(0|255)$/.test(address))
    return 'is reserved (for example as a loopback, network or broadcast address)';
  const rangeOf = (each: string): string => each.split('.', 2).join('.');
  return rangeOf(address) === rangeOf(first)
    ? undefined
    : `is outside ${rangeOf(first)}.0.0/16, the network that all machines share`;
}

/**
 * The address of each machine, and of each of `others`. Those without a fixed one get the last free ones beside the first.
 * Undefined if no machine has a fixed address.
 *
 * @throws AssayError `plugin` for addresses that do not fit into one network
 */
export function fixedAddresses(
  machines: readonly ClusterMachine[],
  others: readonly string[],
): Map<MachineId, string> | undefined {
  const first = machines.find(({ address }) => address)?.address;
  if (!first) return undefined;
  const owners = new Map<string, MachineId>();
  for (const { id, address } of machines) {
    if (!address) continue;
    const why = owners.has(address) ? `is already used by ${owners.get(address)}` : whyNotAddress(address, first);
    if (why)
      throw new AssayError(
        'plugin',
        `the address ${address} of ${id} ${why}`,
        'Give that machine a different address.',
      );
    owners.set(address, id);
  }
  // The simulator's gateway has the number 254.
  const free = Array.from({ length: 253 }, (_, at) => withLastOctet(first, at + 1)).filter((each) => !owners.has(each));
  return new Map([
    ...machines.map(({ id, address }) => [id, address || (free.pop() as string)] as const),
    ...others.map((name) => [name, free.pop() as string] as const),
  ]);
}
