import { defineSystem, z } from 'assay/plugin';
import { CLIENT_PORT, storeClient } from '../../../../src/systems/line-store/client.js';
import { IDENTITY_FILE, identityFiles, memberId } from '../../../../src/systems/line-store/identity.js';
import { readReport, statusOf } from '../../../../src/systems/line-store/status.js';

const JAVA = ['java', '-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];
const PROPERTIES = ['raft.server.rpc.timeout.min=500ms', 'raft.server.rpc.timeout.max=1000ms'];

/** The built-in store over Ratis with the usual flags for a small JVM, and only what older versions of Assay know. */
export default defineSystem({
  name: 'plain-ratis',
  options: z.object({ jars: z.string().default('lib') }),
  node: {
    program: 'java',
    command: ({ id, nodes, options }) => ({
      command: [...JAVA, '-cp', `${options.jars}/*`, 'kv.Server', ...PROPERTIES],
      env: { READS: 'log' },
      files: identityFiles(memberId(id), nodes),
      envFile: IDENTITY_FILE,
    }),
    clientPort: CLIENT_PORT,
  },
  offers: ['read', 'write', 'cas'],
  electionMs: 3000,
  client: storeClient,
  async status(requests, node) {
    const { members: _, ...status } = statusOf(await readReport(requests, node));
    return status;
  },
});
