import { defineWorkload, echoes, z } from 'assay/plugin';
import type { MaelstromWorkload } from '../dialect.js';
import { ANY_VALUE, outcomeOf } from './answers.js';

const workload = defineWorkload({
  name: 'echo',
  description: 'Sends strings. Each must come back unchanged.',
  options: z.object({}),
  needs: ['echo'],
  leaderless: true,
  create({ nodes = [] }) {
    let sent = 0;
    const next = () => ({ f: 'echo', value: `Please echo ${++sent}` });
    return {
      next,
      finalReads: () => nodes.map((node) => ({ ...next(), node })),
      checkers: () => [echoes()],
    };
  },
});

const ECHO = z.strictObject({ echo: ANY_VALUE });

export const echo: MaelstromWorkload = {
  workload,
  client: () => async (operation, conversation) =>
    outcomeOf(await conversation.ask({ type: 'echo', echo: operation.value }, ECHO), (fields) => fields),
};
