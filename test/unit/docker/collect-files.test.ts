import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  closeSync,
  fchmodSync,
  ftruncateSync,
  openSync,
  readFileSync,
  renameSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import type { SdkMessage } from '../../../src/backends/assertions/messages.js';
import { SDK_FOLDER } from '../../../src/backends/assertions/sdk-files.js';
import { SdkCollector } from '../../../src/backends/docker/containers/sdk-collector.js';
import type { Engine } from '../../../src/backends/docker/engine/engine.js';
import { temporaryFolder } from '../../support/program.js';

const LONG = { timeout: 30_000 };
const run = promisify(execFile);
const line = (message: string) => `${JSON.stringify({ antithesis_assert: { display_type: 'Reachable', message } })}\n`;

/** The collector, with its program as a child of this process and not in a container. */
async function collecting(program = 'docker/collect-files') {
  const folder = temporaryFolder();
  const heard: string[] = [];
  const notes: string[] = [];
  const child = spawn('sh', ['-c', 'ulimit -n 150; exec perl "$@"', 'sh', program, folder]);
  child.stdin.on('error', () => undefined);
  const engine: Pick<Engine, 'start' | 'ask' | 'execute'> = {
    async execute(_, __, [command = '', ...words]) {
      const { stdout } = await run(
        command,
        words.map((word) => word.replace(SDK_FOLDER, folder)),
      );
      return { exitCode: 0, output: stdout.replaceAll(folder, SDK_FOLDER) };
    },
    ask: (_, request) => request(undefined as never),
    async start(_, { onOutput }) {
      for (const to of ['stdout', 'stderr'] as const) child[to].on('data', (bytes) => onOutput(to, bytes));
      const ended = once(child, 'close').then(([code]) => code);
      return { ended, write: (bytes) => void child.stdin.write(bytes), close: () => child.stdin.end() };
    },
  };
  const describe = (message: SdkMessage) =>
    message.kind === 'assertion' ? message.evaluation.message : message.kind === 'unreadable' && message.why;
  const collector = new SdkCollector(
    engine,
    'sidecar',
    { nowUs: () => 0 },
    (_, machine, message) => heard.push(`${machine}: ${describe(message)}`),
    (text) => notes.push(text),
  );
  await collector.start();
  await collector.add('n1', process.getuid?.() ?? 0);
  return {
    collector,
    child,
    heard,
    notes,
    local: join(folder, 'n1/local.jsonl'),
    appended: join(folder, 'n1/sdk.jsonl'),
  };
}

describe.skipIf(process.platform !== 'linux')("the collector of the SDKs' files in Docker", () => {
  it("hears at once what follows a shell's `>`, also in a file with the program's own name", async () => {
    const { collector, heard, appended } = await collecting();
    for (const [at, path] of [appended, appended, appended.slice(0, -1), appended.slice(0, -1)].entries()) {
      writeFileSync(path, line(String(at)));
      await expect.poll(() => heard, LONG).toContain(`n1: ${at}`);
    }
    await collector.finish();
  });

  it('reads more such files than it can keep open', async () => {
    const { collector, heard, appended } = await collecting();
    for (let at = 0; at < 200; at++) writeFileSync(appended.replace(/sdk(?=\.jsonl$)/, `own-${at}`), line(String(at)));
    await collector.finish();
    expect(new Set(heard).size).toBe(200);
  });

  it('loses no line of writers that each empty the file and keep their own offset', async () => {
    const { collector, heard, local } = await collecting();
    const server = openSync(local, 'r+');
    ftruncateSync(server);
    writeSync(server, line('first').slice(0, 30));
    for (const name of ['a', 'b', 'c']) writeFileSync(local, line(name));
    writeSync(server, line('first').slice(30) + line('last') + line('torn').slice(0, 9));
    closeSync(server);
    await collector.finish();
    expect(heard.sort()).toEqual(['a', 'b', 'c', 'first', 'has no end', 'last'].map((text) => `n1: ${text}`));
  });

  it('passes on a line that is appended in pieces, and those of a file that took the place of its own', async () => {
    const { collector, heard, appended } = await collecting();
    for (const piece of [line('a').slice(0, 9), line('a').slice(9)]) appendFileSync(appended, piece);
    await expect.poll(() => heard, LONG).toEqual(['n1: a']);
    writeFileSync(`${appended}.new`, line('b'));
    renameSync(`${appended}.new`, appended);
    await collector.finish();
    expect(heard).toEqual(['n1: a', 'n1: b']);
  });

  it('says so if the SDK for C++ has never emptied its buffer', async () => {
    const { collector, heard, local } = await collecting();
    for (const text of [line('flushed'), '']) {
      const file = openSync(local, 'w');
      fchmodSync(file, 0o644);
      writeSync(file, text);
      closeSync(file);
    }
    writeFileSync(local, '');
    await collector.finish();
    expect(heard).toEqual(['n1: flushed', 'n1: stayed in the buffer of the SDK for C++']);
  });

  it('reads a file again if a line in it was overwritten, and says so', async () => {
    const { collector, heard, appended } = await collecting();
    writeFileSync(appended, line('a'));
    await expect.poll(() => heard, LONG).toEqual(['n1: a']);
    writeFileSync(appended, line('b'));
    await collector.finish();
    expect(heard).toEqual(['n1: a', 'n1: another process has overwritten', 'n1: b']);
  });

  it('says so if two writers have opened the file at the same moment', async () => {
    const { collector, child, heard, local } = await collecting();
    const twoWait = new RegExp(`:${statSync(local).ino} .*(\\n.* -> .*){2}`);
    child.kill('SIGSTOP');
    const opening = Promise.all([open(local, 'w'), open(local, 'w')]);
    try {
      await expect.poll(() => readFileSync('/proc/locks', 'utf8'), LONG).toMatch(twoWait);
    } finally {
      child.kill('SIGCONT');
    }
    for (const file of await opening) await file.close();
    await collector.finish();
    expect(heard).toEqual(['n1: another process may have overwritten']);
  });

  it('keeps up with a writer that opens the file more often than it may have open files', async () => {
    const { collector, heard, local } = await collecting();
    await run('sh', ['-c', 'for _ in $(seq 200); do printf %s "$1" >>"$2"; done', 'sh', line('a'), local]);
    await collector.finish();
    expect(heard).toEqual(Array(200).fill('n1: a'));
  });

  it.each([
    ['', []],
    [line('a'), ["n1: may have come after Assay's reader had ended"]],
  ])('lets the run go on if it cannot start, and warns only of a machine that wrote: %j', async (text, warnings) => {
    const { collector, heard, notes, local } = await collecting('no-such-program');
    writeFileSync(local, text);
    await collector.finish();
    expect([heard, notes]).toEqual([warnings, [expect.stringMatching(/no longer checked.*no-such-program/)]]);
  });

  it('warns of a machine that it has heard before it died', async () => {
    const { collector, child, heard, local } = await collecting();
    writeFileSync(local, line('a'));
    await expect.poll(() => heard, LONG).toEqual(['n1: a']);
    child.kill('SIGKILL');
    await collector.finish();
    expect(heard).toEqual(['n1: a', "n1: may have come after Assay's reader had ended"]);
  });
});
