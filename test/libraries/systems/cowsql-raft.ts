import { defineSystem, durationMs, flag, wholeNumber, z } from 'assay/plugin';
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

export default defineSystem({
  ...protocol,
  name: 'cowsql-raft',
  description: 'A register store over cowsql/raft, with the storage and transport of the library.',
  options: z.object({
    bin: binOption('a build of ../cowsql'),
    reads: z.enum(['log', 'barrier']).default('log').describe('as a command, or after raft_barrier'),
    promotedFrom: z.enum(['standby', 'spare']).default('standby').describe('the role just before a promotion'),
    preVote: flag(false),
    electionTimeoutMs: durationMs(1000),
    heartbeats: HEARTBEATS,
    installSnapshotTimeoutMs: durationMs(3000),
    snapshotEntries: wholeNumber(30, { min: 1 }).describe('entries between snapshots'),
    // The library's storage takes a snapshot with 0 trailing entries for one that the leader has sent.
    trailingEntries: wholeNumber(10, { min: 1 }).describe('entries that stay in the log after a snapshot'),
    compression: flag(true).describe('of snapshots, in versions that have it'),
    maxEntriesInFlight: wholeNumber(32, { min: 1 }),
    catchUpRounds: wholeNumber(10, { min: 1 }).describe('rounds in which a new voter must catch up'),
    catchUpRoundMs: durationMs(5000),
    segmentBlocks: wholeNumber(4, { min: 1, max: 2048 }).describe('size of a file of the log, in blocks of 4 KiB'),
    checksCapacity: flag(true).describe('the leader refuses entries if most disks are full'),
    connectRetryMs: durationMs(500),
    diskRetryMs: durationMs(500),
  }),
  node: libraryServer,
  promises: {
    // The library looks at its timers once for each heartbeat.
    electionMs: (options) => (2 + 1 / options.heartbeats) * options.electionTimeoutMs + options.connectRetryMs,
  },
  limits: {
    unfit: ({ electionTimeoutMs }, run) => electionTimeoutUnfit('electionTimeoutMs', electionTimeoutMs, run),
    varies: true,
    runDefaults: { rate: 20 },
  },
  administration: { changeMembership, transferLeadership, slowApply, demotes: true, changeStages: ['learner'] },
});
