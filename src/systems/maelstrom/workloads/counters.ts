import { defineWorkload, guarantee, z } from 'assay/plugin';
import type { MaelstromWorkload, OperationHandler } from '../dialect.js';
import { NO_FIELDS, outcomeOf } from './answers.js';
import { finalReadsAfterQuiet, QUIET_PERIOD_OPTION } from './final-reads.js';

const LARGEST_DELTA = 4;
const SUM = z.strictObject({ value: z.int() });

const perform: OperationHandler = async ({ f, value: delta }, conversation) =>
  f === 'read'
    ? outcomeOf(await conversation.ask({ type: 'read' }, SUM), ({ value }) => value)
    : outcomeOf(await conversation.ask({ type: 'add', delta }, NO_FIELDS));

function counter(name: string, smallestDelta: number): MaelstromWorkload {
  const workload = defineWorkload({
    name,
    description: `Adds numbers between ${smallestDelta} and ${LARGEST_DELTA} to a counter, and reads the counter. In the end, every node must have the sum.`,
    options: z.object({ rest: QUIET_PERIOD_OPTION }),
    needs: ['add', 'read'],
    leaderless: true,
    create: ({ options, random, nodes = [] }) => ({
      next: () => (random.chance(0.5) ? { f: 'read' } : { f: 'add', value: random.int(smallestDelta, LARGEST_DELTA) }),
      ...finalReadsAfterQuiet(options.rest, nodes, () => guarantee('final-reads')),
    }),
  });
  return { workload, client: () => perform };
}

export const gCounter = counter('g-counter', 0);
export const pnCounter = counter('pn-counter', -5);
