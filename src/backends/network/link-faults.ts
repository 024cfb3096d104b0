import { formatDuration, type Micros, usFromMs } from '../../core/kernel/units.js';
import type { Clock } from '../../core/ports/clock.js';
import type { Fault } from '../../core/ports/faults.js';
import type { ProbeResult } from '../../core/ports/probe.js';
import { type ActiveFault, addUntilUndone } from '../active-fault.js';
import { type IsProbeConfirmed, type LinkMeasurement, measureLinks } from './link-probes.js';
import type { LinkFaults, LinkNetwork, NetworkLink } from './network.js';

/**
 * Number of probe packets that test whether a link is open. It is large enough that some arrive over an open link even
 * if another fault drops packets or begins during the probe.
 */
const OPEN_PACKETS = 64;
/** Number of probe packets from which a link's median delay is measured. */
const DELAY_PACKETS = 15;

export type LinkFault = Exclude<Extract<Fault, { readonly links: unknown }>, { readonly kind: 'reset' }>;

/** Sends `packets` probe packets over each link. */
type Measure = (
  links: readonly NetworkLink[],
  packets: number,
  isShown?: IsProbeConfirmed,
) => Promise<LinkMeasurement[]>;

/**
 * Injects a fault into links of the network.
 *
 * @param clock follows the time of the network's scheduler, and fires its timers in order with the packets
 * @param isBrief whether a probe ends as soon as it is confirmed. Otherwise the probe, and with it the nemesis, waits
 * for the slowest packet
 */
export function injectLinkFault(
  clock: Clock,
  network: LinkNetwork,
  fault: LinkFault,
  { isBrief = false } = {},
): ActiveFault | Promise<ActiveFault> {
  const measure: Measure = (probed, packets, isShown) =>
    measureLinks(clock, probed, packets, isBrief ? isShown : undefined);
  const links = network.linksOf(fault.links);
  switch (fault.kind) {
    case 'cut':
      return cutLinks(measure, links);
    case 'delay':
      return delayLinks(clock, links, { meanUs: usFromMs(fault.meanMs), jitterUs: usFromMs(fault.jitterMs) });
    case 'loss':
      return losePackets(measure, links, fault.probability);
    case 'duplicate':
      return duplicatePackets(measure, links, fault.probability);
    case 'reorder':
      return reorderPackets(measure, links, fault.probability, usFromMs(fault.byMs));
  }
}

function cutLinks(measure: Measure, links: readonly NetworkLink[]): ActiveFault {
  for (const link of links) change(link, (faults) => faults.cuts++);
  return {
    confirm: async () => {
      const measurements = await measure(links, 1, (all) => all.every(({ link }) => link.isSilent));
      return summarize(measurements, ({ arrived }) => arrived === 0, arrivals(measurements));
    },
    undo: async () => {
      for (const link of links) change(link, (faults) => faults.cuts--);
      const isHealed = ({ link, arrived }: LinkMeasurement) => arrived > 0 !== link.isSilent;
      const measurements = await measure(links, OPEN_PACKETS, (all) => all.every(isHealed));
      return summarize(measurements, isHealed, arrivals(measurements));
    },
  };
}

async function delayLinks(
  clock: Clock,
  links: readonly NetworkLink[],
  delay: { meanUs: Micros; jitterUs: Micros },
): Promise<ActiveFault> {
  /**
   * The delay that other faults add to each link. It is subtracted from each measurement, because those faults may
   * begin or end between two measurements.
   */
  const addedByOthers = () =>
    links.map(({ faults }) => {
      const others = faults.delays.filter((other) => other !== delay);
      return { meanUs: sumOf(others, 'meanUs'), jitterUs: sumOf(others, 'jitterUs') };
    });
  const measure = async () => {
    const measurements = await measureLinks(clock, links, DELAY_PACKETS);
    const others = addedByOthers();
    return measurements.map((measurement, index) => {
      const { meanUs = 0, jitterUs = 0 } = others[index] ?? {};
      return { ...measurement, ownUs: measurement.earlyUs - meanUs, errorUs: jitterUs };
    });
  };
  let before = await measure();
  const removals: (() => void)[] = [];
  for (const link of links) change(link, (faults) => removals.push(addUntilUndone(faults.delays, delay)));
  /**
   * Measures again, and confirms if each link's delay rose (`sign` 1) or fell (-1) by at least half of the fault's
   * mean. The threshold is lowered by the jitter of other faults. It is also lowered by the link's own jitter, if the
   * average over all links shows the change.
   */
  const compare = async (sign: 1 | -1): Promise<ProbeResult> => {
    const after = await measure();
    const earlier = before;
    const isSeenOverall = sign * (meanOwnUs(after) - meanOwnUs(earlier)) >= delay.meanUs / 4;
    const hasChanged = (measurement: (typeof after)[number]) => {
      if (measurement.link.isSilent) return measurement.arrived === 0;
      // If a loss fault dropped all probe packets of this link, rely on the other links to show the delay.
      if (measurement.arrived === 0 && measurement.link.faults.losses.length > 0)
        return after.some(({ arrived }) => arrived > 0);
      const was = earlier.find(({ link }) => link === measurement.link);
      // Accept a link that was silent before: it has no earlier delay to compare with.
      if (was === undefined || Number.isNaN(was.ownUs)) return true;
      const errorUs = was.errorUs + measurement.errorUs + (isSeenOverall ? measurement.link.maxDelayUs : 0);
      return sign * (measurement.ownUs - was.ownUs) >= delay.meanUs / 2 - errorUs;
    };
    return summarize(after, hasChanged, `median delay ${medianDelay(earlier)} before, ${medianDelay(after)} after`);
  };
  return {
    confirm: () => compare(1),
    undo: async () => {
      before = await measure();
      links.forEach((link, index) => {
        change(link, () => removals[index]?.());
      });
      return compare(-1);
    },
  };
}

function losePackets(measure: Measure, links: readonly NetworkLink[], probability: number): ActiveFault {
  return disturb(measure, links, {
    probability,
    add: (faults) => addUntilUndone(faults.losses, probability),
    isInForce: (faults) => faults.losses.length > 0,
    count: ({ sent, arrived }) => sent - arrived,
    what: 'lost',
  });
}

function duplicatePackets(measure: Measure, links: readonly NetworkLink[], probability: number): ActiveFault {
  return disturb(measure, links, {
    probability,
    add: (faults) => addUntilUndone(faults.duplications, probability),
    isInForce: (faults) => faults.duplications.length > 0,
    count: ({ duplicates }) => duplicates,
    isSeenOnArrival: true,
    what: 'duplicated',
  });
}

/** @param byUs mean time by which a reordered packet is late */
function reorderPackets(
  measure: Measure,
  links: readonly NetworkLink[],
  probability: number,
  byUs: Micros,
): ActiveFault {
  return disturb(measure, links, {
    probability,
    add: (faults) => addUntilUndone(faults.reorderings, { probability, byUs }),
    isInForce: (faults) => faults.reorderings.length > 0,
    count: ({ overtaken }) => overtaken,
    isSeenOnArrival: true,
    what: 'overtaken',
  });
}

/** A fault that hits each packet with a probability. */
interface Disturbance {
  readonly probability: number;
  /** Adds this fault to a link's faults, and returns a function that removes it. */
  add(faults: LinkFaults): () => void;
  /** Whether any fault of this kind is in force on a link. */
  isInForce(faults: LinkFaults): boolean;
  /** Number of probe packets that the fault hit. */
  count(measurement: LinkMeasurement): number;
  /**
   * Whether the effect shows in packets that arrive (duplicates, reordering), so that a probe can stop at the first
   * one. A loss shows only at the end of the wait.
   */
  readonly isSeenOnArrival?: true;
  /** What happened to those packets, for the report. */
  readonly what: string;
}

function disturb(measure: Measure, links: readonly NetworkLink[], disturbance: Disturbance): ActiveFault {
  const { probability, count, what } = disturbance;
  const removals: (() => void)[] = [];
  for (const link of links) change(link, (faults) => removals.push(disturbance.add(faults)));
  /**
   * How many packets to send on each of `linkCount` links, so that the chance that the fault hits none is 1 in 500
   * million.
   */
  const packetsFor = (linkCount: number) =>
    2 + Math.min(20_000, Math.ceil(20 / Math.max(probability, 0.001) / Math.max(1, linkCount)));
  const report = (measurements: readonly LinkMeasurement[]) =>
    `${total(measurements, count)} of ${total(measurements, ({ sent }) => sent)} probe packets were ${what}`;
  const isShown: IsProbeConfirmed | undefined =
    disturbance.isSeenOnArrival && ((all) => all.some((each) => !each.link.isSilent && count(each) > 0));
  return {
    confirm: async () => {
      for (let measured = links; ; ) {
        const measurements = await measure(measured, packetsFor(measured.length), isShown);
        const open = measurements.filter(({ link }) => !link.isSilent);
        if (open.length === 0) {
          const detail = 'no packet arrives: another fault cuts these links';
          return summarize(measurements, ({ arrived }) => arrived === 0, detail);
        }
        const hasEffect = probability === 0 || total(open, count) > 0;
        if (hasEffect || open.length === measured.length) return summarize(open, () => hasEffect, report(open));
        // Packets on silent links were wasted, so measure again with more packets on the open links only.
        measured = open.map(({ link }) => link);
      }
    },
    undo: async () => {
      links.forEach((link, index) => {
        change(link, () => removals[index]?.());
      });
      const measurements = await measure(links, packetsFor(links.length));
      const isHealed = ({ link, ...rest }: LinkMeasurement) =>
        link.isSilent ? rest.arrived === 0 : disturbance.isInForce(link.faults) || count({ link, ...rest }) === 0;
      return summarize(measurements, isHealed, report(measurements));
    },
  };
}

function change(link: NetworkLink, by: (faults: LinkFaults) => void): void {
  by(link.faults);
  link.changed();
}

function total(measurements: readonly LinkMeasurement[], count: (measurement: LinkMeasurement) => number): number {
  return measurements.reduce((sum, measurement) => sum + count(measurement), 0);
}

function arrivals(measurements: readonly LinkMeasurement[]): string {
  const sent = total(measurements, (each) => each.sent);
  return `${total(measurements, (each) => each.arrived)} of ${sent} probe packets arrived`;
}

function meanOwnUs(measurements: readonly { readonly ownUs: Micros }[]): Micros {
  const known = measurements.map(({ ownUs }) => ownUs).filter((ownUs) => !Number.isNaN(ownUs));
  return known.reduce((sum, ownUs) => sum + ownUs, 0) / known.length;
}

function medianDelay(measurements: readonly LinkMeasurement[]): string {
  const delays = measurements.map(({ delayUs }) => delayUs).filter((delayUs) => !Number.isNaN(delayUs));
  delays.sort((left, right) => left - right);
  const median = delays[Math.floor(delays.length / 2)];
  return median === undefined ? 'unknown' : formatDuration(median);
}

/** Confirmed if every link is as expected. The detail names up to four links, unexpected ones if there are any. */
function summarize<Measurement extends LinkMeasurement>(
  measurements: readonly Measurement[],
  isExpected: (measurement: Measurement) => boolean,
  detail: string,
): ProbeResult {
  const unexpected = measurements.filter((measurement) => !isExpected(measurement));
  const named = (unexpected.length > 0 ? unexpected : measurements).map(({ link }) => String(link));
  const names = named.length > 4 ? `${named.slice(0, 3).join(', ')} and ${named.length - 3} more` : named.join(', ');
  return {
    confirmed: measurements.length > 0 && unexpected.length === 0,
    detail: `${names}: ${detail}${unexpected.length > 0 ? ', which is not as expected' : ''}`,
  };
}

function sumOf(delays: LinkFaults['delays'], what: 'meanUs' | 'jitterUs'): Micros {
  return delays.reduce((sum, delay) => sum + delay[what], 0);
}
