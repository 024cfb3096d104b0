import { defineSystem, durationMs, flag, httpClient, kindsWith, outcomes, wholeNumber, z } from 'assay/plugin';
import { administration } from './pysyncobj/administration.js';
import { HTTP_LOOP_SCRIPT } from './pysyncobj/http-loop.js';
import { CLIENT_PORT, MEMBERS_FILE, PEER_PORT, SERVER_SCRIPT } from './pysyncobj/server.js';
import { TRACING_SCRIPT } from './pysyncobj/steps.js';
import { electionTimeoutUnfit } from './shared/election-timeout.js';
import { ONE_SERVER, ownImage, ownServerOptions } from './shared/own-server.js';

/** The defaults are the library's. A hunt also draws far smaller limits, which a short run reaches. */
const optionsSchema = z
  .object({
    electionTimeoutMs: durationMs(400)
      .meta({ unit: 'ms', drawn: false })
      .describe('raftMinTimeout: the shortest election timeout; the other timeouts scale with this value'),
    fallbackMs: durationMs(30_000)
      .meta({ unit: 'ms', drawn: ['1s', '3s'] })
      .describe('leaderFallbackTimeout: a leader steps down after this time without a majority'),
    snapshotEntries: wholeNumber(5000, { min: 2 }).describe(
      'logCompactionMinEntries: number of log entries between snapshots',
    ),
    snapshotPartBytes: wholeNumber(65_536, { min: 32 }).describe(
      'logCompactionBatchSize: chunk size for sending a snapshot',
    ),
    maxBytesPerMessage: wholeNumber(65_536, { min: 1 })
      .meta({ drawn: [32, 256, 1024] })
      .describe('appendEntriesBatchSizeBytes: size limit for a batch of entries; a larger entry is sent in parts'),
    batch: flag(true).describe(
      'appendEntriesUseBatch: the leader sends new entries with its next heartbeat instead of immediately',
    ),
    fork: flag(true).describe('useFork: a child process writes the snapshot'),
    files: flag(true).describe(
      'store the log and snapshots on disk (journalFile and fullDumpFile); if false, a node must not restart',
    ),
    waitForLeader: flag(false).describe('commandsWaitLeader: a node queues requests until it knows a leader'),
    readOnlyNodes: flag(false).describe('each server also runs a read-only node, which gets every second request'),
    source: z
      .string()
      .min(1)
      .optional()
      .describe('test your own copy of the library: the path to a checkout of bakwc/PySyncObj'),
    ...ownServerOptions({ image: 'python3 and PySyncObj', bin: 'pysyncobj package folder' }),
  })
  .refine(...ONE_SERVER)
  .refine(({ source, image, bin }) => source === undefined || (image ?? bin) === undefined, {
    path: ['source'],
    message: 'cannot be given together with --image or --bin, which name their own library',
  });
type Options = z.output<typeof optionsSchema>;

/** Time for a broken connection to be noticed and replaced, and for several elections. */
function progressMs({ electionTimeoutMs }: Options): number {
  return 50 * electionTimeoutMs;
}

function imageOf(options: Options) {
  const bin = options.source === undefined ? options.bin : `${options.source}/pysyncobj`;
  const recipe = { packages: ['python3'], run: ['cd /app && python3 -c "import pysyncobj.config"'] };
  return ownImage({ ...options, bin }, '/app/pysyncobj', recipe) ?? { packages: ['python3-pysyncobj'] };
}

const headers = { connection: 'keep-alive' };
const statusSchema = z.object({
  role: z.enum(['follower', 'candidate', 'leader']),
  leader: z.string().optional(),
  term: z.number(),
  commitIndex: z.number(),
  lastIndex: z.number().exactOptional(),
  applied: z.object({ index: z.number(), digest: z.number() }).exactOptional(),
});
const resultSchema = z.tuple([z.boolean(), z.json()]);

export default defineSystem({
  name: 'pysyncobj',
  description:
    'PySyncObj from its Debian package: a Raft library for Python, with a small server that stores registers.',
  options: optionsSchema,
  offers: ['read', 'write', 'cas'],
  defaultNodes: 3,
  specification: { name: 'raft', recorded: ['starts', 'receives', 'appends'] },
  node: {
    kind: 'container',
    image: ([options = {}]) => imageOf(options as Options),
    clientPort: CLIENT_PORT,
    peerPorts: [PEER_PORT],
    dataFolder: '/assay/data',
    command({ id, nodes, options }) {
      // The library's place stays out of the command, so that a schedule replays alike with another checkout.
      const { source, image, bin, ...settings } = options as Options;
      return {
        command: ['python3', '-uB', '/app/server.py', id, JSON.stringify(settings)],
        files: {
          '/app/server.py': SERVER_SCRIPT,
          '/app/http_loop.py': HTTP_LOOP_SCRIPT,
          '/app/steps.py': TRACING_SCRIPT,
          [MEMBERS_FILE]: nodes.join(' '),
        },
      };
    },
    immune: {},
  },
  client: (context) =>
    httpClient(context, {
      request: (operation) => ({ path: '/', body: operation, headers }),
      outcome(status, body, { f }) {
        if (status === 503) return 'elsewhere';
        if (status !== 200) return outcomes.unknown(`PySyncObj answered with the error ${body}`);
        const [done, value] = resultSchema.parse(body);
        if (!done) return outcomes.casMismatch();
        return f === 'read' ? outcomes.ok(value) : outcomes.ok();
      },
    }),
  async status(requests, node) {
    const reply = await requests.request(node, { method: 'GET', path: '/', headers, timeoutMs: 1000 });
    if (reply.kind !== 'answered' || reply.status !== 200) return { up: false };
    const { leader, ...state } = statusSchema.parse(reply.body);
    return { up: true, ...state, ...(leader !== undefined && { leader }) };
  },
  promises: {
    electionMs: ({ electionTimeoutMs }) => 4 * electionTimeoutMs,
    catchUpMs: progressMs,
    membershipChangeMs: progressMs,
    // A connection can stay silent for many elections after its fault has ended.
    steadiness: () => undefined,
    atRestMs: () => undefined,
  },
  limits: {
    unfit: ({ electionTimeoutMs }, run) => electionTimeoutUnfit('electionTimeoutMs', electionTimeoutMs, run),
    varies: true,
    intolerable: ({ files }) => (files ? [] : kindsWith('may-crash')),
  },
  administration,
});
