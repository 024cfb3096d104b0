import type { Random } from '../../../core/kernel/random.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { SocketTable } from '../sockets/sockets.js';
import type { FromSupervisor } from '../wire/messages.js';
import { LIVE_FILES } from './machine-files.js';
import { NETWORK_FILES } from './network-files.js';
import { PROCESS_FILES } from './process-files.js';

interface Machine {
  readonly address: string;
  readonly sockets: SocketTable;
  readonly wallUs: Micros;
  readonly random: Random;
}

/** The content of a file in /proc at this moment. Undefined if the simulator lacks it. */
export function procFileContent(file: FromSupervisor<'describe'>, machine: Machine): string | undefined {
  const [, network, name = ''] = /^\/assay\/proc\/\d+(?:\/task\/\d+)?(\/net)?\/(\w+)$/.exec(file.path) ?? [];
  if (network) return Object.hasOwn(NETWORK_FILES, name) ? NETWORK_FILES[name]?.(machine) : undefined;
  if (Object.hasOwn(PROCESS_FILES, name)) return PROCESS_FILES[name]?.(file);
  return LIVE_FILES[file.path]?.({
    ...file,
    upUs: file.timeUs,
    wallUs: machine.wallUs,
    draw: () => machine.random.uint32(),
  });
}
