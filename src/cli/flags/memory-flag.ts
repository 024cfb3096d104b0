import { existsSync } from 'node:fs';
import { Option } from 'commander';
import { MEMORY_FLAG, NO_MEMORY } from '../../campaign/bugs/memory-flag.js';
import { HUNT_KIND } from '../../campaign/strategies/hunt/hunt-file.js';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { CAMPAIGN_FILES } from '../../results/store/campaign-record.js';
import { emptyNightLog, type NightLog } from '../../results/store/night-log.js';
import { readCampaign } from '../../results/store/open-campaign.js';
import { ResultsStore, type RunFolder } from '../../results/store/results.js';

export function memoryFlag(): Option {
  return new Option(
    `--${MEMORY_FLAG} <hunt>`,
    `choose runs by the memory that this earlier hunt began with, or by ${NO_MEMORY}, and leave the memory in --bugs as it is`,
  ).conflicts('resume');
}

/**
 * The log with which `--memory-of` lets a hunt begin. Undefined without the flag.
 *
 * @throws AssayError `not-found` or `bad-file` if that hunt cannot be read
 */
export function repeatedNight(name: string | undefined, results: string): NightLog | undefined {
  if (name === undefined) return undefined;
  const log = { ...emptyNightLog(), isReadOnly: true };
  if (name === NO_MEMORY) return log;
  const file = folderOf(name, results).file(CAMPAIGN_FILES.json);
  return { ...log, memory: existsSync(file) ? readCampaign(file).hunt?.night?.memory : undefined };
}

function folderOf(name: string, results: string): RunFolder {
  try {
    return new ResultsStore(results).open(name, HUNT_KIND);
  } catch (error) {
    const wayOut = `Download the results of that night, or leave out --${MEMORY_FLAG} to hunt with today's memory.`;
    throw new AssayError('not-found', `--${MEMORY_FLAG}: ${messageOf(error)}`, wayOut, { cause: error });
  }
}
