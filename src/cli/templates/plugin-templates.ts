/** What the generated files depend on in the user's folder. */
export interface UserProject {
  readonly runner: 'vitest' | 'node:test';
  /**
   * `.mts` unless package.json says `"type": "module"`: otherwise the type checker would take the files for CommonJS,
   * which cannot import Assay.
   */
  readonly extension: '.ts' | '.mts';
}

export function workloadSource(name: string): string {
  return `import { defineWorkload, linearizability, mix, numberOption, z } from 'assay/plugin';

/** What clients do, and how the result is checked: \`npx --no assay run raft --workload ${name}:keys=5\`. */
export default defineWorkload({
  name: '${name}',
  description: 'Reads and writes of a few registers; each must be linearizable.',
  options: z.object({
    keys: numberOption(3, { min: 1 }).describe('number of registers'),
  }),
  // The functions that a system's client must have. Otherwise Assay refuses the run before it starts.
  needs: ['read', 'write'],
  create({ options, random }) {
    const keys = Array.from({ length: options.keys }, (_, index) => \`${name}-\${index + 1}\`);
    let written = 0;
    return {
      next: () =>
        mix(random, [
          [0.5, () => ({ f: 'read', key: random.pick(keys) })],
          // Every value is unique, so a read shows which write it saw.
          [0.5, () => ({ f: 'write', key: random.pick(keys), value: ++written })],
        ]),
      // These reads follow after all faults are healed. They must find every acknowledged write.
      finalReads: () => keys.map((key) => ({ f: 'read', key })),
      checkers: () => [linearizability({ model: 'cas-register' })],
    };
  },
});
`;
}

export function workloadTestSource(name: string, surroundings: UserProject): string {
  return `/// <reference types="node" />
import assert from 'node:assert/strict';
${testImportLine(surroundings)}
import { executeRun, loadCatalogue, runOptions } from 'assay';
import { Random } from 'assay/plugin';
import workload from '../workloads/${name}${importExtensionOf(surroundings)}';

test('${name} lists every operation that it generates in needs', () => {
  const run = workload.create({ options: workload.options.parse({}), random: new Random(1), concurrency: 10 });
  for (let count = 0; count < 1000; count++) {
    assert.ok(workload.needs.includes(run.next().f));
  }
});

test('a correct cluster passes ${name} while its leaders are killed', async () => {
  const record = await executeRun(
    runOptions({
      system: 'raft',
      workload: '${name}',
      nemeses: [{ name: 'kill', options: { target: 'leader' } }],
      timeLimitMs: 20_000,
      rate: 50,
    }),
    ${environmentSource()},
  );
  assert.equal(record.verdict, 'valid', record.narrative.join(' '));
});

test('${name} finds stale reads', async () => {
  const record = await executeRun(
    runOptions({
      system: 'raft',
      systemOptions: { reads: 'follower' },
      workload: '${name}',
      nemeses: [{ name: 'partition', options: {} }],
      timeLimitMs: 20_000,
      rate: 50,
    }),
    ${environmentSource()},
  );
  assert.equal(record.verdict, 'invalid', record.narrative.join(' '));
});
`;
}

export function nemesisSource(name: string): string {
  return `import { defineNemesis, z } from 'assay/plugin';

/** Which faults to inject each time: \`npx --no assay run raft --nemesis ${name}:interval=5s,duration=3s\`. */
export default defineNemesis({
  name: '${name}',
  description: 'Pauses the leader and kills another node at the same time.',
  options: z.object({
    leader: z.enum(['pause', 'spare']).default('pause').describe('what happens to the leader'),
  }),
  // All kinds of faults that next may return. If the backend supports only some, next is called again until it returns
  // a supported kind. If the backend supports none, Assay refuses the run.
  needs: ({ leader }) => (leader === 'pause' ? ['pause', 'kill'] : ['kill']),
  disturbsLeader: true,
  // Assay injects these faults, confirms them, keeps them for \`duration\`, undoes them and waits for \`interval\`.
  // Every nemesis has these two options.
  next(context) {
    const leader = context.leaderless ? context.available()[0] : context.leader();
    const others = context.available().filter((node) => node !== leader);
    if (leader === undefined || others.length === 0) return undefined;
    const victim = context.random.pick(others);
    // Both faults together take down the majority of a small cluster. Some operations must succeed, or the run is inconclusive.
    const pauses = context.options.leader === 'pause' && (context.nodes.length >= 5 || context.round % 2 === 0);
    return {
      faults: [
        ...(pauses ? [{ kind: 'pause' as const, nodes: [leader] }] : []),
        { kind: 'kill', nodes: [victim] },
      ],
    };
  },
});
`;
}

export function nemesisTestSource(name: string, surroundings: UserProject): string {
  return `/// <reference types="node" />
import assert from 'node:assert/strict';
${testImportLine(surroundings)}
import { executeRun, loadCatalogue, runOptions } from 'assay';
import { Random } from 'assay/plugin';
import nemesis from '../nemeses/${name}${importExtensionOf(surroundings)}';

test('${name} attacks the leader and one other node', () => {
  const nodes = ['n1', 'n2', 'n3'];
  const episode = nemesis.next({
    options: nemesis.options.parse({}),
    random: new Random(1),
    nodes,
    round: 0,
    available: () => nodes,
    leader: () => 'n1',
  });
  const [pause, kill] = episode?.faults ?? [];
  assert.deepEqual(pause, { kind: 'pause', nodes: ['n1'] });
  assert.ok(kill?.kind === 'kill' && !kill.nodes.includes('n1'));
});

test('a correct cluster survives ${name}', async () => {
  const record = await executeRun(
    runOptions({ system: 'raft', nemeses: [{ name: '${name}', options: {} }], timeLimitMs: 30_000 }),
    ${environmentSource()},
  );
  assert.equal(record.verdict, 'valid', record.narrative.join(' '));
  assert.ok((record.counts.faults.kill?.confirmed ?? 0) > 0, 'no kill was confirmed');
});
`;
}

export function scenarioSource(name: string): string {
  return `import { defineScenario, inOrder, kill, partition } from 'assay/plugin';

// \`assay docs a-scenario\` explains the notation, and \`assay list nemeses\` shows the options of each nemesis.
export default defineScenario({
  name: '${name}',
  description: 'Cuts the leader off until another node serves, and kills it soon after it returns.',
  // One node leads, and the others can go on without it.
  needs: ['successor'],
  steps: inOrder([
    partition({ shape: 'isolate-leader', until: 'served' }),
    // In ordered steps, \`one\` is the node that led at the start. Times are ranges, which each run draws from.
    kill({ target: 'one' }, { pausesMs: [10, 300], lastsMs: [200, 1000] }),
  ]),
});
`;
}

export function systemSource(name: string): string {
  return `import { defineSystem, httpClient, outcomes, z } from 'assay/plugin';

/** Stands in for your server: n1 keeps registers in a file, and the other nodes refuse. */
const SERVER = \`
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';

const file = '/assay/data/registers.json';
const registers = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};

createServer(async (request, response) => {
  let body = '';
  for await (const chunk of request) body += chunk;
  if (request.method === 'GET') return response.end('up');
  if (process.argv[2] !== 'n1') return response.writeHead(503).end('ask n1');
  const { f, key, value } = JSON.parse(body);
  if (f === 'cas' && (registers[key] ?? null) !== value[0]) return response.writeHead(409).end();
  if (f !== 'read') {
    if (f === 'delete') delete registers[key];
    else registers[key] = f === 'cas' ? value[1] : value;
    writeFileSync(file + '.new', JSON.stringify(registers), { flush: true });
    renameSync(file + '.new', file);
  }
  response.setHeader('Content-Type', 'application/json').end(JSON.stringify(registers[key] ?? null));
}).listen(8080);
\`;

/** How to start the server, call it and observe it: \`npx --no assay run ${name} --backend docker\`. */
export default defineSystem({
  name: '${name}',
  description: 'Registers in a file of n1.',
  // Each field becomes a command-line flag.
  options: z.object({}),
  offers: ['read', 'write', 'cas', 'delete', 'large-values'],
  node: {
    kind: 'container',
    // Debian packages go into \`packages\`, and shell commands into \`run\`.
    image: { files: { '/app/server.mjs': SERVER } },
    // Nodes reach each other by their ids as host names.
    command: ({ id }) => ({ command: ['node', '/app/server.mjs', id] }),
    clientPort: 8080,
    peerPorts: [8080],
    immune: {},
  },
  client: (context) =>
    httpClient(context, {
      request: (operation) => ({ path: '/', body: operation }),
      outcome(status, body, { f }) {
        // Only for errors after which the operation definitely did not happen. The client then tries the next node.
        if (status === 503) return 'elsewhere';
        if (status === 409) return outcomes.casMismatch();
        if (status !== 200) return outcomes.unknown(\`status \${status}\`);
        return f === 'read' ? outcomes.ok(z.json().parse(body)) : outcomes.ok();
      },
    }),
  async status(requests, node) {
    const reply = await requests.request(node, { method: 'GET', path: '/', timeoutMs: 1000 });
    return { up: reply.kind === 'answered' };
  },
  observation: {
    // Remove this if your nodes elect a leader, and let \`status\` report \`role\`, \`leader\` and \`term\`.
    leaderless: true,
  },
});
`;
}

/**
 * The faults under which a new system is first tried: in words, as `--nemesis` takes them, and as code. Once the adapter
 * reports a leader, a run needs a leader change. So the partition aims at the leader, and outlasts a slow election.
 */
export const FIRST_FAULTS = {
  crashes: {
    words: 'the network cuts off single nodes',
    flag: 'partition:shape=leader-or-one,duration=10s',
    code: "{ name: 'partition', options: { shape: 'leader-or-one', duration: '10s' } }",
  },
  traitors: { words: 'a node is a traitor', flag: 'byzantine', code: "{ name: 'byzantine', options: {} }" },
} as const;

export function systemTestSource(
  name: string,
  surroundings: UserProject,
  backend = 'docker',
  faults: { readonly words: string; readonly code: string } = FIRST_FAULTS.crashes,
): string {
  return `/// <reference types="node" />
import assert from 'node:assert/strict';
${testImportLine(surroundings)}
import { executeRun, loadCatalogue, runOptions } from 'assay';

test('${name} is linearizable while ${faults.words}', ${surroundings.runner === 'vitest' ? '{ timeout: 120_000 }, ' : ''}async () => {
  const record = await executeRun(
    runOptions({
      system: '${name}',
      backend: '${backend}',
      nemeses: [${faults.code}],
      timeLimitMs: 15_000,
    }),
    ${environmentSource()},
  );
  assert.equal(record.verdict, 'valid', record.narrative.join(' '));
});
`;
}

/** The extension under which TypeScript imports a file. */
export function importExtensionOf({ extension }: UserProject): string {
  return extension.replace('ts', 'js');
}

export function testImportLine({ runner }: UserProject): string {
  return `import { test } from '${runner}';`;
}

export function environmentSource(): string {
  return `{ catalogue: await loadCatalogue('.'), signal: new AbortController().signal, onProgress: () => {} }`;
}
