import { defineSystem, z } from 'assay/plugin';
import races from './races.js';

const options = z.object({
  bin: z.string().default('keeper').describe('a build of ../keeper.c'),
  end: z.enum(['never', 'segv', 'exit', 'panic', 'survived-panic']).default('never').meta({ drawn: false }),
});

/** Its servers do not replicate, so two of them are not linearizable. */
export default defineSystem({
  name: 'keeper',
  description: 'A store of registers to look into.',
  options,
  offers: races.offers,
  defaultNodes: 1,
  node: {
    kind: 'guest',
    program: (given) => options.parse(given).bin,
    command: ({ options: given }) => ({ command: ['keeper', options.parse(given).end] }),
    clientPort: 8080,
  },
  client: (context) => races.client({ ...context, options: races.options.parse({}) }),
  status: races.status,
  observation: { leaderless: true },
});
