import type { CampaignRecord } from '../../results/store/campaign-record.js';
import { quotedPath } from '../../run/record/replay-command.js';

/** The flag with which a hunt is planned from the memory that an earlier night began with. */
export const MEMORY_FLAG = 'memory-of';

/** Its value for a night that began without one. */
export const NO_MEMORY = 'none';

const IN_COMMAND = new RegExp(`( --[\\w-]*${MEMORY_FLAG}) (?:'[^']*'|\\\\.|[^\\s'])+`);

/**
 * The command of a hunt with a memory, so that it repeats that hunt after later nights have changed the memory.
 *
 * @param folder the hunt's own, whose record has that memory
 * @param flag its name, if the command does not have it yet
 */
export function withMemoryFlag({ command, hunt }: CampaignRecord, folder: string, flag = MEMORY_FLAG): string {
  if (!hunt?.night) return command;
  const value = hunt.night.memory ? quotedPath(folder) : NO_MEMORY;
  if (!IN_COMMAND.test(command)) return `${command} --${flag} ${value}`;
  return command.replace(IN_COMMAND, (_, given) => `${given} ${value}`);
}
