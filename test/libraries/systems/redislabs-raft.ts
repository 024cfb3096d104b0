import { defineSystem, durationMs, flag, type SetUpContext, sleep, wholeNumber, z } from 'assay/plugin';
import { electionTimeoutUnfit } from 'assay/systems';
import {
  binOption,
  changeMembership,
  HEARTBEATS,
  libraryServer,
  protocol,
  slowApply,
  transferLeadership,
} from '../protocol.js';

/** The library wants a cluster to begin with one node, to which the others are added. */
async function setUp(context: SetUpContext<unknown>) {
  const { requests, address, nodes, clock } = context;
  const ids = await protocol.setUp(context);
  for (const node of nodes.slice(1)) {
    for (const change of ['add', 'promote'] as const) {
      while (!(await changeMembership(requests, 'n1', { change, node }, address, ids)).confirmed)
        await sleep(clock, 100_000);
    }
  }
  return ids;
}

export default defineSystem({
  ...protocol,
  setUp,
  name: 'redislabs-raft',
  description: 'A register store over RedisLabs/raft.',
  options: z.object({
    bin: binOption('a build of ../redislabs'),
    reads: z.enum(['log', 'quorum']).default('quorum').describe('as an entry, or by raft_recv_read_request'),
    autoFlush: flag(true).describe('the leader syncs and sends each entry at once'),
    electionTimeoutMs: durationMs(1000),
    heartbeats: HEARTBEATS,
    snapshots: z
      .enum(['at-once', 'in-background', 'while-applying'])
      .default('at-once')
      .describe('in the background, a snapshot takes one heartbeat; entries wait for it, or are applied meanwhile'),
    // The library keeps no entries behind a snapshot, so even rare ones leave a node behind.
    snapshotEntries: wholeNumber(30, { min: 1 })
      .meta({ drawn: [2, 6, 12, 18, 24, 30] })
      .describe('entries between snapshots'),
    snapshotChunkBytes: wholeNumber(256, { min: 32 }),
    maxEntriesPerMessage: wholeNumber(32, { min: 1 }),
    maxMessagesInFlight: wholeNumber(32, { min: 1 }),
  }),
  node: libraryServer,
  promises: {
    electionMs: ({ electionTimeoutMs, heartbeats }) => (2 + 1 / heartbeats) * electionTimeoutMs,
  },
  limits: {
    mostNodes: 9,
    unfit: ({ electionTimeoutMs }, run) => electionTimeoutUnfit('electionTimeoutMs', electionTimeoutMs, run),
    varies: true,
    runDefaults: { rate: 20 },
  },
  // A server with its old id would apply its own removal again.
  administration: { changeMembership, transferLeadership, slowApply, returnsEmpty: true, changeStages: ['learner'] },
});
