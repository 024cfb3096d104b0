import { defineSystem, flag, wholeNumber, z } from 'assay/plugin';
import { changeMembership, runMaintenance, transferLeadership } from './line-store/administration.js';
import { CLIENT_PORT, maxValueBytes, OFFERED_OPERATIONS, storeClient } from './line-store/client.js';
import { DATA_FOLDER, IDENTITY_FILE, identityFiles, memberId, PEER_PORT } from './line-store/identity.js';
import { readReport, statusOf } from './line-store/status.js';
import { ratisMessages } from './ratis/messages.js';
import { installJava } from './shared/java.js';
import { Releases, releaseOption } from './shared/releases.js';

const RELEASE = '3.3.0';

const ELECTION_TIMEOUT_MS = { min: 500, max: 1000 };

/** Most of a hunt's CPU time goes into starting JVMs. These flags make that cheaper. */
const JAVA_FLAGS = [
  ...['-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-XX:-UsePerfData'],
  ...['-XX:+UnlockDiagnosticVMOptions', '-XX:-BytecodeVerificationRemote'],
  '-Dorg.apache.ratis.thirdparty.io.netty.transport.noNative=true',
  // Otherwise a hot loop stays interpreted, because the simulator runs the compiler's thread only after a system call.
  '-Xbatch',
];

const releases = new Releases({
  program: { folder: 'ratis', package: 'org.apache.ratis:ratis-server' },
  path: '/opt/ratis',
  needs: (path) => ({ run: [installJava(), `ls ${path}/ratis-server*.jar`] }),
});

const optionsSchema = z.object({
  reads: z
    .enum(['read-index', 'log'])
    .default('read-index')
    .describe("how reads are served: at any node, as the library's linearizable reads, or through the log"),
  snapshotEntries: wholeNumber(50, { min: 1 })
    .meta({ drawn: [10, 50, 500] })
    .describe('snapshot.auto.trigger.threshold: number of log entries between snapshots'),
  segmentBytes: wholeNumber(4096, { min: 512 })
    .meta({ drawn: [1024, 4096, 65_536] })
    .describe('log.segment.size.max: size of a log file; a snapshot deletes only whole files'),
  maxEntriesPerMessage: wholeNumber(300, { min: 1 })
    .meta({ drawn: [2, 10, 300] })
    .describe('log.appender.buffer.element-limit: maximum number of entries in one AppendEntries request'),
  chunkBytes: wholeNumber(1024, { min: 1 })
    .meta({ drawn: [64, 1024, 1_000_000] })
    .describe('log.appender.snapshot.chunk.size.max: size of the parts in which a snapshot is sent'),
  preVote: flag(true).describe('leaderelection.pre-vote: ask for votes before raising the term'),
  release: releaseOption('version of Ratis to build with your Maven, from 3.0.0 on', { usual: RELEASE }),
  bin: z
    .string()
    .min(1)
    .optional()
    .meta({ choosesProgram: true })
    .describe('path to your own build of the store: the folder with all its jars'),
});

/** The library's properties, as `NAME=VALUE`. */
function propertiesOf(options: z.output<typeof optionsSchema>): string[] {
  return Object.entries({
    'rpc.timeout.min': `${ELECTION_TIMEOUT_MS.min}ms`,
    'rpc.timeout.max': `${ELECTION_TIMEOUT_MS.max}ms`,
    'leaderelection.pre-vote': options.preVote,
    // By default, a leader that lost its majority is no candidate for 10 s, and a silent follower is tried every 5 s.
    'leaderelection.leader.step-down.wait-time': `${ELECTION_TIMEOUT_MS.max}ms`,
    'log.appender.retry.policy': '1ms,3,250ms,1000000',
    'log.appender.buffer.element-limit': options.maxEntriesPerMessage,
    'log.appender.snapshot.chunk.size.max': options.chunkBytes,
    'log.segment.size.max': options.segmentBytes,
    'log.preallocated.size': options.segmentBytes,
    'log.purge.upto.snapshot.index': true,
    'log.purge.gap': options.snapshotEntries,
    'snapshot.auto.trigger.enabled': true,
    'snapshot.auto.trigger.threshold': options.snapshotEntries,
    'snapshot.retention.file.num': 3,
  }).map(([name, value]) => `raft.server.${name}=${value}`);
}

export default defineSystem({
  name: 'ratis',
  description: 'The unmodified Java library Apache Ratis with a small key-value store on top. Needs Maven and Java 17.',
  options: optionsSchema,
  offers: OFFERED_OPERATIONS,
  defaultNodes: 3,
  node: {
    kind: 'container',
    image: (versions) => releases.image(versions),
    command: (context) => ({
      command: [
        ...['java', ...JAVA_FLAGS, '-cp', `${releases.pathOf(context)}/*`, 'kv.Server'],
        ...propertiesOf(optionsSchema.parse(context.options)),
      ],
      env: { READS: optionsSchema.parse(context.options).reads },
      files: identityFiles(memberId(context.id), context.nodes),
      envFile: IDENTITY_FILE,
    }),
    clientPort: CLIENT_PORT,
    peerPorts: [PEER_PORT],
    dataFolder: DATA_FOLDER,
    immune: {},
  },
  client: storeClient,
  status: async (requests, node) => statusOf(await readReport(requests, node)),
  promises: {
    consistency: 'linearizable',
    // A follower sleeps for a whole timeout between two looks at its leader's silence, and a vote may take one more.
    electionMs: 3 * ELECTION_TIMEOUT_MS.max,
  },
  limits: {
    mostValueBytes: maxValueBytes,
    leastNodes: 1,
    varies: ['reads', 'snapshotEntries', 'segmentBytes', 'maxEntriesPerMessage', 'chunkBytes', 'preVote'],
    runDefaults: { rate: 20 },
  },
  administration: {
    changeMembership,
    changeStages: [],
    maintenanceActions: ['snapshot'],
    runMaintenance,
    transferLeadership,
    upgrades: releases.upgrades,
  },
  observation: {
    peerMessages: { decoder: ratisMessages, ports: 'all', groups: [], quorums: 'majority' },
    // After these errors, Ratis closes the server. The store opens it again, so no exit shows them.
    fatalLines: [
      /StateMachineUpdater caught a Throwable/,
      /SegmentedRaftLogWorker hit exception/,
      /Failed to add IO task/,
    ],
  },
});
