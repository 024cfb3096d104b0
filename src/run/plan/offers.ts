import type { System } from '../../core/contracts/system.js';
import type { Workload, WorkloadPart } from '../../core/contracts/workload.js';
import type { Random } from '../../core/kernel/random.js';
import { isUsersPlugin } from '../catalogue/plugin-files.js';

/** The options that turn on the optional parts of the workload that the system offers, and that `isWanted` accepts. */
export function offeredOptions(
  workload: Workload,
  { offers }: Pick<System, 'offers'>,
  isWanted: (part: WorkloadPart) => boolean = () => true,
): Record<string, string> {
  const parts = optionalPartsOf(workload).filter((part) => offers.includes(part.offer) && isWanted(part));
  return Object.assign({}, ...parts.map(({ options }) => options));
}

/** Like {@link offeredOptions}, but a costly part is on only in its share of the runs. */
export function drawOffered(workload: Workload, system: System, random: Random): Record<string, string> {
  return offeredOptions(workload, system, ({ offer, share = 1 }) => random.fork(offer).chance(share));
}

/** The system's offers, without the optional parts of the workload that one of its other versions lacks. */
export function commonOffers(workload: Workload, system: System, versions: readonly System[]): string[] {
  const lacking = optionalPartsOf(workload).filter(({ offer }) =>
    versions.some(({ offers }) => !offers.includes(offer)),
  );
  return system.offers.filter((offer) => !lacking.some((part) => part.offer === offer));
}

const ADVICE = "to the adapter's `offers`";

/** What a campaign would also test if a user's adapter offered it. */
export function untestedWithoutOffers(system: System, workloads: readonly Workload[]): string[] {
  if (!isUsersPlugin(system)) return [];
  const lacking = workloads.flatMap(optionalPartsOf).filter(({ offer }) => !system.offers.includes(offer));
  return [...new Set(lacking.map(({ offer, tests }) => `${tests} (add '${offer}' ${ADVICE})`))];
}

/** Whether the text comes from {@link untestedWithoutOffers}. */
export function isOfferAdvice(text: string): boolean {
  return text.includes(ADVICE);
}

/** A workload that builds on another may have replaced its options. */
export function optionalPartsOf({ ifOffered = [], options: { shape } }: Workload): WorkloadPart[] {
  return ifOffered.filter(({ options }) => Object.keys(options).every((name) => name in shape));
}
