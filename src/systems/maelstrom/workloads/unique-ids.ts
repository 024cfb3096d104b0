import { defineWorkload, uniqueIds as noTwoEqual, z } from 'assay/plugin';
import type { MaelstromWorkload, OperationHandler } from '../dialect.js';
import { ANY_VALUE, outcomeOf } from './answers.js';

const workload = defineWorkload({
  name: 'unique-ids',
  description: 'Generates ids of any type. No two may be equal.',
  options: z.object({}),
  needs: ['generate'],
  leaderless: true,
  create: ({ nodes = [] }) => ({
    next: () => ({ f: 'generate' }),
    // Ask every node once more, because a restarted node may start again from its first id.
    finalReads: () => nodes.map((node) => ({ f: 'generate', node })),
    checkers: () => [noTwoEqual()],
  }),
});

const ID = z.strictObject({ id: ANY_VALUE });

export const generate: OperationHandler = async (_, conversation) =>
  outcomeOf(await conversation.ask({ type: 'generate' }, ID), ({ id }) => id);

export const uniqueIds: MaelstromWorkload = { workload, client: () => generate };
