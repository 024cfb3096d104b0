import { defineSystem, durationMs, flag, wholeNumber, z } from 'assay/plugin';
import { electionTimeoutUnfit } from 'assay/systems';
import { binOption, libraryServer, protocol } from '../../../libraries/protocol.js';

/** What a user writes on the first day: a client and a status, but no trace and no digest. */
export default defineSystem({
  name: 'classics',
  description: "A register store over etcd's raft, which may be built with a classic bug.",
  options: z.object({
    bin: binOption('a build of ../server'),
    preVote: flag(true),
    electionTimeoutMs: durationMs(1000),
    snapshotEntries: wholeNumber(100, { min: 1 }).describe('entries between snapshots'),
    trailingEntries: wholeNumber(20, { min: 0 }).describe('entries that stay in memory after a snapshot'),
  }),
  node: libraryServer,
  offers: protocol.offers,
  client: protocol.client,
  status: protocol.status,
  promises: { electionMs: ({ electionTimeoutMs }) => 2 * electionTimeoutMs },
  limits: {
    leastNodes: 3,
    unfit: ({ electionTimeoutMs }, run) => electionTimeoutUnfit('electionTimeoutMs', electionTimeoutMs, run),
  },
});
