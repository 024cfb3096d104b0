import { LIVENESS_CHECKS } from '../../checkers/liveness/checks.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import type { RunOptions } from '../../results/store/run-record.js';
import type { ScheduledFault } from '../../results/store/schedule.js';
import type { ScheduledRun } from '../../results/store/schedule-file.js';
import { isOnOtherKey } from './schedule-recorder.js';
import type { Candidate, Simplification } from './shrinker.js';
import { endingAt, withoutTime, withSchedule } from './simpler-schedules.js';

// Simplifications that follow from what a failing run knows about its violation, so that they need no search.

type Failing = Candidate<ScheduledRun>;

/** How long the load goes on after the violation, because it may come a little later in the smaller run. */
const MARGIN_US = usFromMs(300);

const SHORTEST_MS = 5000;

/** A system may refuse a run that ends within its election timeout. The clients' timeout is longer than that. */
export function minTimeLimitMs({ timeLimitMs, operationTimeoutMs }: RunOptions): number {
  return Math.min(timeLimitMs, Math.max(SHORTEST_MS, operationTimeoutMs));
}

/** Ends the load with the violation, if that saves a good part of it. */
export const endAtViolation: Simplification<ScheduledRun> = {
  name: 'an earlier end',
  candidates: (failing) =>
    [untilViolation(failing)].filter(({ timeLimitMs }) => timeLimitMs < 0.8 * failing.options.timeLimitMs),
};

/** Leaves out all episodes but the last ones, and then each single one. */
export const fewerEpisodes: Simplification<ScheduledRun> = {
  name: 'fewer episodes',
  candidates(failing) {
    const { options } = failing;
    const starts = episodeStarts(options.schedule.faults);
    const halves = starts.length > 3 ? [fromTime(options, starts[starts.length >> 1] as Micros, failing)] : [];
    const singles = starts
      .slice(1)
      .map((endUs, index) => withoutEpisodes(options, starts[index] as Micros, endUs, failing));
    return [...halves, ...singles];
  },
};

export const onlyInvolvedKeys: Simplification<ScheduledRun> = {
  name: 'only the keys involved in the violation',
  candidates: (failing) => [onInvolvedKeys(failing.options, failing) ?? []].flat(),
};

export const onlyInvolvedClients: Simplification<ScheduledRun> = {
  name: 'only the clients involved in the violation',
  candidates({ options, involved }) {
    const concurrency = Math.max(2, involved?.clients ?? options.concurrency);
    return concurrency < options.concurrency ? [{ ...options, concurrency }] : [];
  },
};

/**
 * Ends the load after the violation. If only the final reads show it, ends it with the episode after its last operation.
 * A lack of progress after the load needs no more load than its faults.
 */
export function untilViolation({ options, atUs, involved, failure }: Failing): ScheduledRun {
  const { faults } = options.schedule;
  const loadUs = usFromMs(options.timeLimitMs);
  if (atUs < loadUs) return withLoadEndingAt(options, Math.max(0, atUs) + MARGIN_US);
  if (failure && LIVENESS_CHECKS.includes(failure.checker))
    return withLoadEndingAt(options, Math.max(0, ...faults.map(({ untilUs }) => untilUs ?? loadUs)) + MARGIN_US);
  const lastUs = Math.max(...(involved?.invokedUs ?? []).filter((invokedUs) => invokedUs < loadUs));
  const starts = involved?.episodesUs ?? episodeStarts(faults);
  const [, afterNextUs = loadUs] = starts.filter((startUs) => startUs > lastUs);
  return withLoadEndingAt(options, Number.isFinite(lastUs) ? afterNextUs : loadUs);
}

export function withLoadEndingAt(run: ScheduledRun, endUs: Micros): ScheduledRun {
  return endUs < usFromMs(run.timeLimitMs) ? longEnough(endingAt(run, 1000 * Math.ceil(endUs / 1000)), run) : run;
}

/** The schedule with the leader that each fault met, so that it aims at the same roles under other timeouts. */
export function withLeadersAtFaults(failing: Failing): ScheduledRun {
  return withoutEpisodes(failing.options, 0, 0, failing);
}

/** When each episode begins: at the start of the load, or at the end of the faults before it. */
export function episodeStarts(faults: readonly ScheduledFault[]): Micros[] {
  const starts: Micros[] = [];
  let calmUs = 0;
  for (const { fromUs, untilUs } of faults.toSorted((left, right) => left.fromUs - right.fromUs)) {
    if (fromUs >= calmUs) starts.push(calmUs);
    calmUs = Math.max(calmUs, untilUs ?? Number.POSITIVE_INFINITY);
  }
  return starts;
}

function fromTime(run: ScheduledRun, startUs: Micros, failing: Failing): ScheduledRun {
  return withoutEpisodes(run, 0, startUs, failing);
}

/**
 * Cuts out the faults and the time of some episodes. Another node may then lead, so later faults name their leader.
 * With traitors they do not, because a swap of nodes would make further ones traitors.
 */
export function withoutEpisodes(
  run: ScheduledRun,
  fromUs: Micros,
  toUs: Micros,
  { involved }: Pick<Failing, 'involved'>,
): ScheduledRun {
  const leaders = run.schedule.faults.some(({ fault }) => fault.kind === 'byzantine') ? [] : involved?.leaders;
  const faults = run.schedule.faults.flatMap((each): ScheduledFault[] => {
    if (each.fromUs < fromUs) return [each];
    const leader = each.leader ?? leaders?.findLast((led) => led.fromUs <= each.fromUs)?.node;
    return each.fromUs < toUs ? [] : [{ ...each, ...(leader !== undefined && { leader }) }];
  });
  const firstLeader = run.schedule.faults.every((each) => each.fromUs >= fromUs) ? faults[0]?.leader : undefined;
  const roles = firstLeader !== undefined && { firstLeader };
  return longEnough(withoutTime(withSchedule(run, { faults, ...roles }), fromUs, toUs), run);
}

function longEnough(shorter: ScheduledRun, run: ScheduledRun): ScheduledRun {
  return { ...shorter, timeLimitMs: Math.max(shorter.timeLimitMs, minTimeLimitMs(run)) };
}

/** Undefined if that leaves out nothing, or the violation names no operation. */
function onInvolvedKeys(run: ScheduledRun, { involved }: Failing): ScheduledRun | undefined {
  const { operations: all = [] } = run.schedule;
  const others = new Set(involved?.onOtherKeys);
  const operations = all.filter(({ number = -1, operation }) =>
    operation ? !isOnOtherKey(operation, involved?.keys ?? []) : !others.has(number),
  );
  return operations.length < all.length ? withSchedule(run, { operations }) : undefined;
}
