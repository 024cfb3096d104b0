import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { showTime } from '../../src/core/kernel/units.js';
import { batchOf, gdbOn, printedIn, runFollowers, TO_THE_END } from '../support/followers.js';
import { lacksSupervisor, lacksTool } from '../support/native.js';
import { sized } from '../support/nightly.js';
import { assay, untilOutput } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

const SAME = 'The replay had the same hash as the run';
const EARLY = ['--at', 'function:apply', '--node', 'n2', '--gdb', 'n2'];

const timesIn = (output: string) =>
  [...output.matchAll(/n2 is stopped at ([\d.]+) s/g)].map(([, time]) => Number(time));

describe.skipIf((await lacksSupervisor()) || lacksTool('gdb'))('gdb on a replay', () => {
  const thinks = (breakpoint: string, index: string, seconds = 5) => [
    ...[`break ${breakpoint} if ${index} > 2`, 'continue', `print ${index}`],
    ...['monitor time', `shell sleep ${seconds}`, 'monitor time'],
    ...['continue', `print ${index}`, 'reverse-continue', `print ${index}`, 'monitor time'],
  ];
  const expectThoughts = (output: string) => {
    expect(printedIn(output)).toEqual(['3', '4', '3']);
    const [first, ...later] = timesIn(output);
    expect(later).toEqual([first, first]);
    expect(output).toContain(SAME);
  };

  it('breaks in a follower in C, waits 5 s, goes on and back, and the replay has the hash of the run', async () => {
    expectThoughts(await gdbOn(await runFollowers(), EARLY, thinks('apply', 'entry->index')));
  });

  it('lists the same threads to a gdb that reads no XML, and ends with gdb, before the run does', async () => {
    const folder = await runFollowers();
    const threads = async (xml: string) => {
      const words = ['-iex', `set remote threads-packet ${xml}`, ...batchOf(['info threads', 'monitor time'])];
      const { all, exitCode } = await assay(folder, ['debug', 'latest', ...EARLY, '--', ...words]);
      expect([exitCode, timesIn(all).length]).toEqual([0, 1]);
      expect(all).not.toContain('The replay');
      if (xml === 'off') expect(all).toContain('("followers" runs)');
      return all.match(/(?<=^[* ] \d+ +Thread )\d+/gm) ?? [];
    };
    const listed = await threads('off');
    expect(listed.length).toBeGreaterThan(1);
    expect(listed).toEqual(await threads('auto'));
  });

  it.skipIf(lacksTool('go'))('does the same in Go', async () => {
    const folder = await runFollowers({ build: 'go' });
    const output = await gdbOn(
      folder,
      ['--at', 'function:main.apply', ...EARLY.slice(2)],
      thinks('main.apply', 'index', sized(0, 5)),
    );
    expectThoughts(output);
    expect(output).not.toContain('auto-load');
  });

  it.skipIf(lacksTool('go'))('knows the functions, lines and frames of a stripped program in Go', async () => {
    const folder = await runFollowers({ build: 'strippedGo' });
    const commands = [
      'break main.apply',
      'continue',
      'backtrace',
      'finish',
      'reverse-continue',
      "break 'net.(*UDPConn).ReadFrom'",
    ];
    const output = await gdbOn(folder, ['--at', '300ms', '--gdb', 'n2'], commands);
    expect(output).toContain('followers is stripped.');
    expect(output).toMatch(/#0 +main\.apply \(\) at \S+main\.go:2\d\n#1 .* main\.follow \(\) at \S+main\.go:37\n/);
    expect(output).toMatch(/Breakpoint 2 at \w+: file \S+udpsock\.go/);
    expect(output.match(/Breakpoint 1, main\.apply/g)).toHaveLength(2);
    expect(output).toContain(SAME);
  });

  it('goes back from a crash to the write of a variable, and stops at the signal again', async () => {
    const output = await gdbOn(
      await runFollowers({ flags: ['--bug', 'crash'] }),
      ['--gdb', 'n2'],
      [
        ...['print received', 'watch applied', 'reverse-continue', 'print applied', 'print entry->index'],
        ...['reverse-continue', 'print applied', 'reverse-stepi', 'stepi', 'stepi', 'print applied'],
        ...['delete', 'continue', 'continue'],
      ],
    );
    expect(printedIn(output)).toEqual(['7', '5', '6', '4', '5']);
    expect(output).toMatch(/Old value = 6\nNew value = 5\n.*\n(warning.*\n)?\d+\s+applied = entry->index;/);
    expect(output).toContain('received signal SIGSEGV');
    expect(output).toContain('n2 has died of SIGSEGV');
    expect(output).toContain(SAME);
  });

  it('steps by instruction through a call that waits for another node', async () => {
    const output = await gdbOn(await runFollowers(), EARLY, [
      ...['finish', 'monitor time', 'set can-use-hw-watchpoints 0', 'watch applied', 'continue', 'monitor time'],
      ...['delete', 'step', 'next', 'next', 'step', 'print entry->index'],
    ]);
    const [before = 0, after = 0] = timesIn(output);
    expect(output).toMatch(/Old value = 1\nNew value = 2/);
    expect(after).toBeGreaterThan(before);
    expect(printedIn(output)).toEqual(['3']);
    expect(output).toContain(SAME);
  });

  it('shares the entry of a function with a hold, sees each entry once, and shows no trap', async () => {
    const flags = ['--nodes', '2', '--time-limit', '1s', '--nemesis', 'stall:at=apply,duration=40ms,interval=50ms'];
    const entries = Array.from({ length: 14 }, (_, at) => String(at + 2));
    const output = await gdbOn(await runFollowers({ flags }), EARLY, [
      'break *apply',
      ...entries.flatMap(() => ['continue', 'print received', 'monitor time', 'stepi', 'monitor time']),
      ...['x/i apply', 'reverse-continue', 'reverse-continue', 'print received'],
    ]);
    const times = timesIn(output);
    const held = times.filter((time, at) => at % 2 === 1 && time - (times[at - 1] as number) > 0.03);
    expect(held.length).toBeGreaterThan(0);
    expect(printedIn(output)).toEqual([...entries, '14']);
    expect(output).toMatch(/<apply>:\t(?!int3|brk)/);
    expect(output).toContain(SAME);
  });

  it('follows a killed server into its next process, below a shell, and goes back into the last', async () => {
    const flags = ['--nemesis', 'kill:target=all,interval=200ms,duration=50ms', '--time-limit', '1s'];
    const folder = await runFollowers({ script: '$SERVER "$@" &\nsleep 1000', flags });
    const output = await gdbOn(
      folder,
      ['--at', 'function:apply', '--node', 'n2', '--gdb', 'n2:followers'],
      ['break listen', 'continue', 'print applied', 'break apply', 'reverse-continue', 'print received > 0'],
    );
    expect(output).toMatch(/n2 also runs sleep: --gdb n2:sleep[\s\S]*n2 is killed at [\s\S]*n2 starts again at/);
    const [, start, delay] = /n2 starts again at ([\d.]+) s, (\d+) ms after its restart began/.exec(output) ?? [];
    const history = gunzipSync(readFileSync(join(folder, 'results/latest/history.ndjson.gz'))).toString();
    const heals = history.split('\n').filter((line) => line.includes('"phase":"heal"'));
    // A story tells a restart at this time.
    expect(heals.map((line) => showTime(JSON.parse(line).beganUs + 1000 * Number(delay)))).toContain(`${start} s`);
    expect(printedIn(output)).toEqual(['0', '1']);
    expect(output).toContain(SAME);
  });

  it('reads a library that only the node has, as in an image', async () => {
    const script = `cp $(ldd $SERVER | grep -o '/.*/libc.so.6') own.so\nLD_PRELOAD=$PWD/own.so exec $SERVER "$@"`;
    const output = await gdbOn(await runFollowers({ script }), EARLY, ['break recv', 'continue', 'info symbol $pc']);
    expect(output).toMatch(/recv.* in section \.text of target:\/assay\/data\/own\.so/);
    expect(output).toContain(SAME);
  });

  it('says that a change ends the exact replay, and that going back undoes it', async () => {
    const folder = await runFollowers();
    const second = ['break apply if entry->index > 1', 'continue'];
    const call = [...second, 'print (int)getpid() > 0', 'set var applied = 77', 'print applied', 'continue'];
    const undone = await gdbOn(folder, EARLY, [...call, 'delete', 'break apply', 'reverse-continue', 'print applied']);
    expect(printedIn(undone)).toEqual(['1', '77', '0']);
    expect(undone).toMatch(/no longer exact[\s\S]*exact again/);
    expect(undone).toContain(SAME);
    const changed = await gdbOn(folder, EARLY, [...second, 'delete', 'print (int)usleep(1000)']);
    expect(changed).toMatch(/The replay's events differ from the run's: you changed n2 at/);
  });

  it('waits for an editor at 127.0.0.1, which can interrupt, and turns a browser away', async () => {
    const folder = await runFollowers();
    const waiting = async () => {
      const running = assay(folder, ['debug', 'latest', ...EARLY, '--port', '0']);
      const told = await untilOutput(running, /target remote .*\n/);
      const commands = [...told.matchAll(/^ {2}(.*)/gm)].map(([, command]) => command as string);
      return { running, told, commands, port: Number(/127\.0\.0\.1:(\d+)/.exec(told)?.[1]) };
    };
    const first = await waiting();
    expect(JSON.parse(/^\{.*^\}\] \}/ms.exec(first.told)?.[0] ?? '').configurations).toMatchObject([
      { miDebuggerServerAddress: `127.0.0.1:${first.port}`, stopAtConnect: true, program: join(folder, 'followers') },
    ]);
    await once(connect(first.port, '127.0.0.1').end('POST / HTTP/1.1\r\n\r\n$k#6b').resume(), 'close');
    const { stdout } = await execa('gdb', batchOf([...first.commands, 'next', 'print entry->index', ...TO_THE_END]), {
      reject: false,
    });
    expect(printedIn(stdout)).toEqual(['1']);
    expect((await first.running).stdout).toContain(SAME);

    const second = await waiting();
    const socket = connect(second.port, '127.0.0.1');
    socket.write('+$vCont;c#a8\x03');
    await untilOutput({ all: socket }, /\$T02thread:/);
    socket.destroy();
    expect(await second.running).toMatchObject({ exitCode: 0, stdout: expect.not.stringContaining('The replay') });
  });

  it('refuses what it cannot do, and names the way out', async () => {
    const folder = await runFollowers();
    const refusal = async (...flags: string[]) => (await quickAssay(folder, ['debug', 'latest', ...flags])).stderr;
    expect(await refusal('--gdb', 'n9')).toContain('The nodes are n1, n2 and n3.');
    expect(await refusal('--at', '300ms', '--gdb', 'n2:redis')).toContain('It runs followers.');
    expect(await refusal('--port', '0')).toContain('Add --gdb NODE or --inspect.');
    const { stderr } = await assay(folder, ['debug', 'latest', ...EARLY, '--', '--nonsense']);
    expect(stderr).toContain('gdb has ended before it reached the node');
    const output = await gdbOn(folder, EARLY, [
      ...['reverse-continue', 'break main', 'reverse-continue', 'reverse-continue', 'watch last', 'continue'],
      ...['delete', 'continue', 'reverse-stepi', 'set var $pc = 0'],
    ]);
    expect(output).toContain('Set a breakpoint or a watchpoint to go back to.');
    expect(output).toContain('n2 hit no breakpoint or watchpoint earlier in this run');
    expect(output).toContain('Assay can watch two aligned words of 8 bytes at a time.');
    expect(output).toContain('The run ends here');
    expect(output).toContain('cannot step back past its last system call');
    expect(output).toContain('the thread is in a system call');
    expect(output).toContain(SAME);
  });
});
