import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { NATIVE_GUESTS } from '../support/linux-guests.js';
import { compileC, lacksSupervisor, lacksTool } from '../support/native.js';
import { PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { quickAssay, sharedAssay } from '../support/quick-assay.js';

const raftRun = sharedAssay('run raft --nodes 3 --time-limit 1s --seed 1 --nemesis none --reads follower'.split(' '));

it.each(['--stacks', '--core'])('debug %s says what a reference protocol has instead', async (flag) => {
  expect(await quickAssay((await raftRun()).folder, ['debug', 'latest', flag])).toMatchObject({
    exitCode: 254,
    stderr: expect.stringMatching(/needs a Linux program, and these nodes are TypeScript.*\n.*--inspect/),
  });
});

/** A server that promises nothing, and crashes after its twelfth request. */
const RAISER = `#!/usr/bin/env python3
def apply(log):
    return log[1]
import socket
server = socket.create_server(("", 8080))
for _ in range(12):
    with server.accept()[0] as client:
        if client.recv(4096):
            client.sendall(b"HTTP/1.1 500 Error\\r\\nConnection: close\\r\\nContent-Length: 4\\r\\n\\r\\nnull")
apply([])
`;

const isUnsupervised = await lacksSupervisor();

it.skipIf(isUnsupervised || lacksTool('python3'))('debug shows the line of an uncaught exception', async () => {
  const results = temporaryFolder();
  const bin = join(results, 'keeper.py');
  writeFileSync(bin, RAISER, { mode: 0o755 });
  const assay = (...args: string[]) => quickAssay(join(PACKAGE_ROOT, NATIVE_GUESTS), args, { ASSAY_RESULTS: results });
  await assay('run', 'keeper', '--bin', bin, ...'--time-limit 1s --nemesis none --seed 1'.split(' '));
  const { stdout, exitCode } = await assay('debug', 'latest');
  expect(stdout).toMatch(/The log of n1 as it crashed:\n.*keeper\.py", line 3, in apply\n.*IndexError/s);
  expect(exitCode).toBe(0);
});

describe.skipIf(isUnsupervised || lacksTool('gdb'))('at the crash of a Linux program', () => {
  async function crashed() {
    const results = temporaryFolder();
    const assay = (...args: string[]) =>
      quickAssay(join(PACKAGE_ROOT, NATIVE_GUESTS), args, { ASSAY_RESULTS: results });
    const flags = '--end segv --time-limit 1s --rate 10 --nemesis none --seed 1'.split(' ');
    await assay('run', 'keeper', '--bin', await compileC('keeper.c', results), ...flags);
    return { assay, results };
  }

  it('debug prints the stack of the crashed thread by default', async () => {
    const { stdout } = await (await crashed()).assay('debug', 'latest');
    expect(stdout).toMatch(/\n\nn1: thread \d+ "keeper" is killed by SIGSEGV\n +fail +keeper\n +keep +keeper\n\n/);
    expect(stdout).toMatch(/keeper has no line information\. Build it with -g/);
  });

  it('debug --core prints a command that opens the core, or says why it cannot write one', async () => {
    const { assay, results } = await crashed();
    const folder = join(results, 'my cores');
    const { stdout } = await assay('debug', 'latest', '--core', folder);
    expect(readdirSync(folder)).toEqual(['n1.core']);
    const opened = await execa('sh', ['-c', `${/^ +(gdb .*)/m.exec(stdout)?.[1]} -batch -nx -ex backtrace`]);
    expect(opened.stdout).toMatch(/terminated with signal SIGSEGV.* fail .* keep /s);
    writeFileSync(join(results, 'file'), '');
    expect((await assay('debug', 'latest', '--core', folder)).stderr).toContain('--core would overwrite');
    expect(await assay('debug', 'latest', '--core', join(results, 'file'))).toMatchObject({
      exitCode: 254,
      stderr: expect.stringMatching(/--core cannot write .*file/),
    });
  });
});
