import { defineSystem, wholeNumber, z } from 'assay/plugin';
import { changeMembership, runMaintenance } from './line-store/administration.js';
import { CLIENT_PORT, maxValueBytes, OFFERED_OPERATIONS, storeClient } from './line-store/client.js';
import { DATA_FOLDER, IDENTITY_FILE, identityFiles, memberId, PEER_PORT } from './line-store/identity.js';
import { readReport, statusOf } from './line-store/status.js';
import { decodeCalls, raftTerm, SEVERAL_LEADERS } from './openraft/messages.js';
import { Releases, releaseOption } from './shared/releases.js';

const RELEASE = '0.9.26';

/** Also the library's timeout for AppendEntries. */
const HEARTBEAT_MS = 100;
const ELECTION_TIMEOUT_MS = { min: 300, max: 600 };

const releases = new Releases({
  program: { folder: 'openraft', package: 'openraft' },
  path: '/usr/local/bin/openraft',
});

const optionsSchema = z.object({
  snapshotEntries: wholeNumber(50, { min: 1 })
    .meta({ drawn: [3, 10, 50, 500] })
    .describe('snapshot_policy: number of log entries between snapshots'),
  trailingEntries: wholeNumber(10, { min: 0 })
    .meta({ drawn: [0, 2, 10, 100] })
    .describe('max_in_snapshot_log_to_keep: number of entries that stay in the log after a snapshot'),
  maxEntriesPerMessage: wholeNumber(300, { min: 1 })
    .meta({ drawn: [1, 2, 10, 300] })
    .describe('max_payload_entries: maximum number of entries in one AppendEntries request'),
  chunkBytes: wholeNumber(1024, { min: 1 })
    .meta({ drawn: [64, 256, 1024, 1_000_000] })
    .describe('snapshot_max_chunk_size: size of the parts in which a snapshot is sent'),
  purge: z
    .enum(['after-snapshot', 'at-once'])
    .default('after-snapshot')
    .describe('when the log deletes entries: once a snapshot on disk covers them, or as soon as the library asks'),
  logLevel: z.enum(['error', 'warn', 'info']).default('warn').describe('how much the library logs'),
  release: releaseOption('version of openraft to build with your cargo, from 0.9.7 to the last 0.9', {
    usual: RELEASE,
  }),
  bin: z.string().min(1).optional().meta({ choosesProgram: true }).describe('path to your own build of the store'),
});

export default defineSystem({
  name: 'openraft',
  description: 'The unmodified Rust library openraft with a small key-value store on top. Needs cargo.',
  options: optionsSchema,
  offers: OFFERED_OPERATIONS,
  defaultNodes: 3,
  node: {
    kind: 'container',
    image: (versions) => releases.image(versions),
    command(context) {
      const options = optionsSchema.parse(context.options);
      return {
        command: [
          releases.programOf(context),
          `--heartbeat-interval=${HEARTBEAT_MS}`,
          `--election-timeout-min=${ELECTION_TIMEOUT_MS.min}`,
          `--election-timeout-max=${ELECTION_TIMEOUT_MS.max}`,
          `--snapshot-policy=since_last:${options.snapshotEntries}`,
          `--max-in-snapshot-log-to-keep=${options.trailingEntries}`,
          `--max-payload-entries=${options.maxEntriesPerMessage}`,
          `--snapshot-max-chunk-size=${options.chunkBytes}`,
        ],
        env: { PURGE: options.purge, LOG_LEVEL: options.logLevel },
        files: identityFiles(memberId(context.id), context.nodes),
        envFile: IDENTITY_FILE,
      };
    },
    clientPort: CLIENT_PORT,
    peerPorts: [PEER_PORT],
    dataFolder: DATA_FOLDER,
    immune: {},
  },
  client: storeClient,
  async status(requests, node) {
    const report = await readReport(requests, node);
    return statusOf(report && { ...report, term: raftTerm(report.term, report.votedFor) });
  },
  promises: {
    consistency: 'linearizable',
    // A follower waits for the leader's lease, its own timeout, two more if it has seen a longer log, and the next tick.
    electionMs: 4 * ELECTION_TIMEOUT_MS.max + 2 * HEARTBEAT_MS,
  },
  limits: {
    mostValueBytes: maxValueBytes,
    leastNodes: 1,
    varies: ['snapshotEntries', 'trailingEntries', 'maxEntriesPerMessage', 'chunkBytes'],
    runDefaults: { rate: 50 },
  },
  administration: {
    changeMembership,
    maintenanceActions: ['snapshot', 'purge'],
    runMaintenance,
    demotes: true,
    changeStages: ['learner'],
    upgrades: releases.upgrades,
  },
  observation: {
    atomicDigests: true,
    peerMessages: {
      decoder: decodeCalls,
      ports: 'all',
      groups: [],
      quorums: 'majority',
      cannotShow: { ElectionSafety: SEVERAL_LEADERS, VoteOnce: SEVERAL_LEADERS },
    },
  },
});
