import type { DirectedNemesis, DirectedSchedule } from './directed-nemesis.js';
import { DUPLICATES, ELECTIONS, SLOW_DISKS } from './directed-schedules.js';

/**
 * The schedule for nodes that lack some of its faults, with the nearest that they have. A node that is killed in the place of a power
 * failure still forgets all that it has not written. A leader that is cut off in the place of a kill is still deposed. Where disks
 * cannot be slow throughout a run, messages arrive twice instead.
 */
export function withStandIns(schedule: DirectedSchedule, supports: (nemesis: string) => boolean): DirectedSchedule {
  return schedule.map((given, place): DirectedNemesis => {
    if (given === SLOW_DISKS && !supports('disk')) return DUPLICATES;
    const nemesis = given.name === 'power' && !supports('power') ? { ...given, name: 'kill' } : given;
    const deposes = place > 0 && nemesis.name === 'kill' && nemesis.options.target === 'leader';
    return deposes && !supports('kill') ? ELECTIONS : nemesis;
  });
}
