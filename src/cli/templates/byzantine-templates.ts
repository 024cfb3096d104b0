import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageFolder } from '../../backends/package-files.js';
import type { NewFile } from '../write-new-files.js';
import { TODO } from './literals.js';

/** The fewest nodes that tolerate a traitor. */
export const LEAST_NODES = 4;

/** What the fields of {@link byzantineFields} take from `assay/plugin`, beside `z`. */
export const BYZANTINE_IMPORTS = ['canonicalJson', 'mostTraitors', 'outcomes'];

/**
 * The client, the status and the promise of a system that tolerates traitors.
 *
 * @param isOwn whether the server is the user's, who must then complete them
 */
export function byzantineFields(isOwn: boolean): string {
  const note = isOwn ? TODO : '// For your own replicas, ';
  return `  promises: {
    // Hunts then include traitors. Without \`durable\`, a node that has crashed counts as a traitor.
    ${note}check how many traitors the cluster tolerates, and how many nodes can serve clients.
    byzantine: (_options, nodes) => ({ traitors: mostTraitors(nodes), quorum: nodes - mostTraitors(nodes)${isOwn ? '' : ', durable: true'} }),
  },
  // A traitor may answer anything, so only f+1 equal answers count. If your library has a client that counts them,
  // use that instead: \`npx --no assay new client NAME\`.
  client({ id, nodes, requests, timeoutMs }) {
    let serial = 0;
    return {
      invoke: ({ f, key, value }) =>
        new Promise((resolve, reject) => {
          ${note}write the request. Every replica gets it, and must execute it only once.
          const request = { method: 'POST', path: '/', body: { id: \`\${id}-\${++serial}\`, f, key, value }, timeoutMs } as const;
          const answers: string[] = [];
          let error = 'too few equal answers';
          const asked = nodes.map(async (node) => {
            const reply = await requests.request(node, request);
            if (reply.kind !== 'answered') return;
            // The body is parsed if its Content-Type is JSON. Otherwise it is a string.
            ${note}read the answer. Leave out what differs between honest replicas, such as signatures.
            const answer = z.object({ value: z.json() }).safeParse(reply.body).data;
            if (reply.status !== 200 || answer === undefined) {
              error = \`too few equal answers; one had status \${reply.status} and the \${typeof reply.body} \${JSON.stringify(reply.body)}\`;
              return;
            }
            answers.push(canonicalJson(answer));
            if (answers.filter((each) => each === answers.at(-1)).length > mostTraitors(nodes.length))
              resolve(f === 'read' ? outcomes.ok(answer.value) : outcomes.ok());
          });
          Promise.all(asked).then(() => resolve(outcomes.unknown(error)), reject);
        }),
    };
  },
  async status(requests, node) {
    ${note}ask for the last executed index and a digest of the state there. Honest nodes must agree on it.
    const reply = await requests.request(node, { method: 'GET', path: '/status', timeoutMs: 1000 });
    if (reply.kind !== 'answered') return { up: false };
    const applied = z.object({ index: z.number(), digest: z.string() }).safeParse(reply.body).data;
    return { up: true, ...(applied && { applied }) };
  },`;
}

/** The replica that {@link sampleAdapterSource} starts. */
export function sampleReplicaSource(name: string): NewFile {
  const text = readFileSync(join(packageFolder(), 'src/cli/templates/servers/replica.mjs'), 'utf8');
  return { path: join('servers', `${name}.mjs`), text };
}

/** An adapter that works at once, because it has a replica that stands in for the user's. */
export function sampleAdapterSource(name: string): string {
  return `import { ${[...BYZANTINE_IMPORTS, 'defineSystem', 'z'].sort().join(', ')} } from 'assay/plugin';

/** How to start the replicas in the simulator, call them and observe them: \`npx --no assay run ${name} --nemesis byzantine\`. */
export default defineSystem({
  name: '${name}',
  description: 'Registers on replicas that tolerate traitors.',
  // Each field becomes a command-line flag.
  options: z.object({}),
  offers: ['read', 'write'],
  defaultNodes: ${LEAST_NODES},
  node: {
    // This script stands in for your replica, which may be any Linux program.
    program: new URL('../servers/${name}.mjs', import.meta.url),
    // A twin gets the same command, and a copy of the node's files. Nodes reach each other by their ids as host names.
    command: ({ id, nodes }) => ['replica', id, ...nodes],
    clientPort: 8080,
    keepsConnections: true,
  },
${byzantineFields(false)}
  limits: {
    // The example replica derives its epochs from the wall clock, and is slow.
    mayFailUnder: ['clock-jump', 'clock-rate'],
    runDefaults: { timeLimitMs: 15_000, rate: 10, operationTimeoutMs: 3000 },
  },
  // Remove this if your nodes keep one leader until it fails, and let \`status\` report \`role\`, \`leader\` and \`term\`.
  observation: { leaderless: true },
});
`;
}
