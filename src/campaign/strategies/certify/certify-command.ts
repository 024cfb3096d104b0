import type { System } from '../../../core/contracts/system.js';
import { calibrationText } from '../../../results/store/calibration.js';
import { commandLine, type Flag, ownFlagName, pluginArgument } from '../../../run/record/replay-command.js';
import type { CertifyOptions } from './options.js';
import { variedRunCountOf } from './profiles.js';

/**
 * The command that repeats the campaign. It omits flags for the values that varied runs draw at random, because a flag
 * would pin the value.
 *
 * @param usualRuns the default of `--varied-runs`
 */
export function certifyCommand(
  options: CertifyOptions,
  system?: Pick<System, 'options'>,
  usualRuns = variedRunCountOf(options.profile, options.backends),
): string {
  const { drawnLoad = [], plugins = [], profile, onlyWorkload: workload, variedRuns = usualRuns } = options;
  const flag = (isGiven: boolean, name: string, value: unknown): Flag[] =>
    isGiven ? [[ownFlagName(name, system), String(value)]] : [];
  return commandLine('certify', options, [
    [ownFlagName('profile', system), profile],
    ['backend', options.backends.join(',')],
    ...flag(options.nodes !== undefined, 'nodes', options.nodes),
    ...flag(workload !== undefined, 'workload', workload && pluginArgument(workload.name, workload.options)),
    ...flag(plugins.length > 0, 'plugins', plugins.join(',')),
    ...flag(variedRuns !== usualRuns, 'varied-runs', variedRuns),
    ...flag(!drawnLoad.includes('concurrency'), 'concurrency', options.concurrency),
    ...flag(!drawnLoad.includes('rate'), 'rate', options.rate),
    ...flag(!drawnLoad.includes('recoveryMs'), 'recovery', `${options.recoveryMs}ms`),
    ...flag(!drawnLoad.includes('operationTimeoutMs'), 'operation-timeout', `${options.operationTimeoutMs}ms`),
    ...flag(options.nodeClients !== undefined, 'node-clients', options.nodeClients),
    ...flag(options.startTimeoutMs !== undefined, 'start-timeout', `${options.startTimeoutMs}ms`),
    ...flag(options.calibration !== undefined, 'calibration', calibrationText(options.calibration ?? {})),
    ['check-budget', `${options.checkBudgetMs}ms`],
    ['seed', String(options.seed)],
  ]);
}
