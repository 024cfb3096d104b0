import type { Option } from 'commander';
import type { System } from '../../core/contracts/system.js';
import { ownDefaultsOf } from '../../run/plan/defaults.js';

/** Makes the help show the system's defaults where they replace those of the flags. The flags' values stay as they are. */
export function showSystemDefaults(flags: readonly Option[], system: System): void {
  const own = ownDefaultsOf(system);
  const seconds = (milliseconds: number | undefined) => milliseconds && `${milliseconds / 1000}s`;
  const shown: Readonly<Record<string, string | number | undefined>> = {
    '--workload': own.workload && JSON.stringify(own.workload),
    '--concurrency': own.concurrency,
    '--rate': own.rate,
    '--operation-timeout': seconds(own.operationTimeoutMs),
    '--time-limit': seconds(own.timeLimitMs),
    '--recovery': seconds(own.recoveryMs),
  };
  for (const flag of flags) {
    const value = shown[flag.long ?? ''];
    if (value !== undefined && flag.defaultValue !== undefined) flag.defaultValueDescription = String(value);
    if (flag.long === '--nodes')
      flag.description = flag.description.replace("the system's own", `${system.defaultNodes}`);
    if (flag.long === '--start-timeout' && own.startTimeoutMs !== undefined) {
      flag.description = flag.description.replace(/\(default: .*\)$/, `(default: ${seconds(own.startTimeoutMs)})`);
    }
  }
}
