import { defineSystem, durationMs, type Weakness, z } from 'assay/plugin';
import { libraryClient, OFFERED_OPERATIONS } from './libraries/client.js';
import { scriptNode } from './libraries/node.js';
import maelstrom from './maelstrom.js';
import { electionTimeoutUnfit } from './shared/election-timeout.js';

const FORGETS: Weakness = {
  treatment: 'left-out',
  reason: 'the library stores neither term nor vote, and its log on disk needs a native module',
};

export default defineSystem({
  name: 'liferaft',
  description:
    'The unmodified npm package @markwylde/liferaft with a small key-value store on top, in the simulator. Needs that package and memdown installed.',
  options: z.object({
    electionTimeoutMs: durationMs(150).describe(
      'shortest election timeout ("election min"); the longest ("election max") is twice that',
    ),
    heartbeatMs: durationMs(50).describe("time between a leader's heartbeats"),
  }),
  offers: OFFERED_OPERATIONS,
  defaultNodes: 3,
  node: scriptNode('liferaft/node.mjs'),
  client: libraryClient,
  status: maelstrom.status,
  limits: {
    unfit: ({ electionTimeoutMs }, run) => electionTimeoutUnfit('electionTimeoutMs', electionTimeoutMs, run),
    varies: true,
    mayFailUnder: () => ({ kill: FORGETS, power: FORGETS }),
    runDefaults: { rate: 20 },
  },
});
