import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { runOptions } from 'assay';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { loadCatalogue } from '../../src/run/catalogue/catalogue.js';
import { InspectorTool } from '../../src/run/diagnosis/debug/inspector/inspector-tool.js';
import { replayTo } from '../../src/run/diagnosis/debug/watched-replay.js';
import { sized } from '../support/nightly.js';
import { folderWith } from '../support/plugin-folder.js';
import { assay, PACKAGE_ROOT, untilOutput } from '../support/program.js';

const FILES = {
  'systems/counting.ts': `import raft from '${join(PACKAGE_ROOT, 'dist/src/systems/raft.js')}';
function create(context: object) {
  const protocol = raft.node.create(context);
  const step = protocol.step.bind(protocol);
  function countingStep(input: unknown, nowUs: number) {
    protocol.steps++;
    return step(input, nowUs);
  }
  return Object.assign(protocol, { steps: 0, step: countingStep });
}
export default { ...raft, name: 'counting', node: { ...raft.node, create } };
`,
  'echo.mts': `import { createInterface } from 'node:readline';
import { reply } from './reply.mts';
let id: string = '';
for await (const line of createInterface({ input: process.stdin })) {
  const request = JSON.parse(line);
  if (request.body.type === 'init') {
    id = request.dest;
  }
  reply(request);
}
`,
  'reply.mts': `export function reply({ src, dest, body }: { src: string; dest: string; body: any }): void {
  console.log(JSON.stringify({ src: dest, dest: src, body: { type: body.type + '_ok', in_reply_to: body.msg_id, echo: body.echo } }));
}
`,
};

const SHORT = ['--seed', '1', '--rate', '20', '--time-limit', '1.5s'];
const SAME = 'The replay had the same hash as the run';

/** At night, longer than the simulator lets the harness wait. */
const THINKING_MS = sized(0, 11_000);

/** Stores a run, stops its replay, and attaches Node's own client. */
async function attached(run: readonly string[], debug: readonly string[]) {
  const folder = folderWith(FILES);
  await assay(folder, ['run', ...run, ...SHORT]);
  const debugging = assay(folder, ['debug', 'latest', '--inspect', '--port', '0', ...debug]);
  const waiting = /an editor at ws:\/\/(127\.0\.0\.1:\d+)\//;
  const address = waiting.exec(await untilOutput(debugging, waiting))?.[1] as string;
  const client = execa(process.execPath, ['inspect', address], { all: true, reject: false });
  onTestFinished(() => void client.kill());
  await untilOutput(client, /break in /);
  const say = (command: string, answer: RegExp) => {
    const heard = untilOutput(client, answer);
    client.stdin.write(`${command}\n`);
    return heard;
  };
  const leave = async () => {
    client.kill();
    return (await debugging).stdout;
  };
  return { say, leave };
}

it("a protocol's objects are at hand, a breakpoint in its TypeScript works, and the hash stays", async () => {
  const { say, leave } = await attached(['counting', '--nodes', '3'], ['--at', '1.2s']);
  await say('exec [n1, n2, n3].map((node) => node.steps > 0 && node.id).join()', /'n1,n2,n3'/);
  await say("sb('counting.ts', 6)", /protocol\.steps\+\+/);
  await say('cont', /break in \S*counting\.ts:6/);
  await delay(THINKING_MS);
  await say('exec typeof input.kind', /'string'/);
  expect(await leave()).toContain(SAME);
});

it("a guest's variables are at hand, a breakpoint works after its restart, and the hash stays", async () => {
  const run = ['maelstrom', '--bin', 'echo.mts', '--backend', 'sim', '--workload', 'echo', '--nodes', '2'];
  const kill = ['--nemesis', 'kill:target=all,interval=500ms,duration=100ms'];
  const { say, leave } = await attached([...run, ...kill], ['--at', '100ms', '--node', 'n1']);
  await say('exec id', /'n1'/);
  await say('bt', /echo\.mts[\s\S]*reply\.mts/);
  // As Chrome and editors do. `sb` would hold only for this load of the file.
  await say("Debugger.setBreakpointByUrl({ urlRegex: 'echo.mts', lineNumber: 6 })", /breakpointId/);
  await say('cont', /break in \S*echo\.mts:7/);
  await delay(THINKING_MS);
  await say('exec JSON.stringify([id, request.dest])', /\["","n1"\]/);
  expect(await leave()).toContain(SAME);
});

async function inspectAlone(system: 'raft' | 'maelstrom', port: number): Promise<void> {
  const folder = folderWith(FILES);
  const ofGuest = { backend: 'sim', workload: 'echo', systemOptions: { bin: join(folder, 'echo.mts') } };
  const options = runOptions({ system, nodes: 1, seed: 1, ...(system === 'maelstrom' && ofGuest) });
  const look = new InspectorTool({ node: undefined, port, patienceMs: 1, streamHash: undefined }, () => {});
  const environment = { catalogue: await loadCatalogue(folder), onProgress: () => {} };
  await replayTo({ kind: 'time', timeUs: 50_000, why: '', nodes: [] }, options, [look], environment);
}

it.each(['raft', 'maelstrom'] as const)('the wait for a client ends if none comes (%s)', async (system) => {
  await expect(inspectAlone(system, 0)).rejects.toThrow('no debugger attached within 1.00 ms');
});

it('a port that is taken is named', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await new Promise((resolve) => server.once('listening', resolve));
  const { port } = server.address() as { port: number };
  await expect(inspectAlone('raft', port)).rejects.toThrow(`the inspector cannot listen at 127.0.0.1:${port}`);
});
