import type { MaelstromWorkload } from '../dialect.js';
import { gCounter, pnCounter } from './counters.js';
import { echo } from './echo.js';
import { kafka } from './kafka.js';
import { linKv } from './lin-kv.js';
import { broadcast, gSet } from './sets.js';
import { txnListAppend, txnRwRegister } from './transactions.js';
import { uniqueIds } from './unique-ids.js';

export { PLAIN_OPERATIONS, plainClient } from './plain-client.js';

/** Maelstrom's workloads. The first is the default. */
export const MAELSTROM_WORKLOADS: readonly MaelstromWorkload[] = [
  linKv,
  echo,
  uniqueIds,
  broadcast,
  gSet,
  gCounter,
  pnCounter,
  txnListAppend,
  txnRwRegister,
  kafka,
];
