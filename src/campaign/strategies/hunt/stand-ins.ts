import type { DirectedNemesis, DirectedSchedule } from './directed-nemesis.js';
import { DUPLICATES, ELECTIONS, SLOW_DISKS } from './directed-schedules.js';

/**
 * Replaces the faults that the nodes do not support with the closest ones that they do.
 *
 * A power failure becomes a kill, after which the node still forgets everything that it has not written. Killing the
 * leader becomes a partition, which still deposes it. Disks that are slow throughout a run become duplicated messages.
 */
export function withStandIns(schedule: DirectedSchedule, supports: (nemesis: string) => boolean): DirectedSchedule {
  return schedule.map((given, place): DirectedNemesis => {
    if (given === SLOW_DISKS && !supports('disk')) return DUPLICATES;
    const nemesis = given.name === 'power' && !supports('power') ? { ...given, name: 'kill' } : given;
    const deposes = place > 0 && nemesis.name === 'kill' && nemesis.options.target === 'leader';
    return deposes && !supports('kill') ? ELECTIONS : nemesis;
  });
}
