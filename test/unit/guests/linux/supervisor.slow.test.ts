import { mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { loadGuest } from '../../../../src/guests/load.js';
import { buildFolder, compileC, lacksSupervisor, outcomeOf, takeLog, withGuests } from '../../../support/native.js';
import { nightly, sized } from '../../../support/nightly.js';

describe.skipIf(await lacksSupervisor())('a Linux program under the supervisor', () => {
  const folder = buildFolder();
  let acts: string;
  const act = (...args: string[]) => loadGuest({ file: acts, args });
  beforeAll(async () => {
    acts = await compileC('acts.c', folder);
  });

  let real: string[] | undefined;
  // One test for each seed: on a busy machine, all together can take longer than a test may.
  const seeds = Array.from({ length: sized(2, 100) }, (_, at) => at + 1);
  it.each(seeds)('gets the answers of the real kernel, however its threads take turns: seed %i', async (seed) => {
    const file = await compileC('calls.c', folder);
    real ??= (await execa(file, { cwd: mkdtempSync(join(folder, 'real-')) })).stdout.split('\n');
    expect(real.length).toBeGreaterThan(100);
    const { log, end } = await outcomeOf(await loadGuest({ file, args: [] }), seed);
    expect(log).toEqual(real);
    expect(end?.exitCode).toBe(0);
  });

  // Freeing its memory takes the exec longer than a tick of the watchdog.
  it('may call exec in another thread than the first, however long that takes', async () => {
    expect((await outcomeOf(await act('exec-in-thread'), 1)).log).toEqual(['done']);
  });

  describe('on its disk', () => {
    it('keeps all after a kill, and only what it has synced is safe from a power failure', async () => {
      const found = (seed: number, fault: 'kill' | 'losePower') =>
        withGuests(seed, async (guests) => {
          await guests.start(guests.n1, await act('store'));
          guests.n1[fault]();
          takeLog(guests.n1);
          await guests.start(guests.n1, await act('store'));
          return takeLog(guests.n1);
        });
      expect(await found(1, 'kill')).toEqual(['mapped 1', 'msynced 1', 'written 1', 'fsynced 1']);
      const seen = new Set<string>();
      for (let seed = 1; seed <= 6; seed++) for (const line of await found(seed, 'losePower')) seen.add(line);
      expect([...seen].sort()).toEqual(['fsynced 1', 'mapped 0', 'mapped 1', 'msynced 1', 'written 0', 'written 1']);
    });

    it('finds in a mapping, after a kill at any moment, what it had told or the next store', () =>
      withGuests(1, async (guests) => {
        let told = 0;
        for (let round = 0; round < 8; round++) {
          await guests.start(guests.n1, await act('count-in-mapping'), 2 + round / 77);
          guests.n1.kill();
          const [found = '', ...numbers] = takeLog(guests.n1);
          expect([`found ${told}`, `found ${told + 1}`]).toContain(found);
          told = Number(numbers.at(-1));
        }
        expect(told).toBeGreaterThan(100);
      }));

    it('starts with more files than the pipes to its supervisor hold', () =>
      withGuests(1, async (guests) => {
        for (let number = 0; number < 4000; number++) guests.n1.putFile(`/assay/data/${number}`, 'x'.repeat(100));
        await guests.start(guests.n1, await act('names'));
        expect(takeLog(guests.n1)).toEqual(['naming: done']);
      }));
  });

  describe('at its limits', () => {
    /** The start of a counting loop is estimated from CPU time, which a busy machine distorts. The run then says so itself. */
    async function undoubtedSpin(way: string, tries = 3): ReturnType<typeof outcomeOf> {
      const outcome = await outcomeOf(await act('spin', way), 1);
      return outcome.replayWarnings.length > 0 && tries > 1 ? undoubtedSpin(way, tries - 1) : outcome;
    }

    it.each(sized(['long', 'lock', 'swap', 'memory'], ['short', 'swap', 'long', 'lock', 'memory', 'register']))(
      'is preempted while it spins for another thread, after the same number of rounds each time: %s',
      async (way) => {
        const first = await undoubtedSpin(way);
        expect(first).toMatchObject({ log: [expect.stringMatching(/^raised after/)], replayWarnings: [] });
        for (let again = 0; again < sized(1, 10); again++) expect(await undoubtedSpin(way)).toEqual(first);
      },
    );

    it('is preempted in any other loop too, and the run says where it may not replay', async () => {
      const { log, replayWarnings } = await outcomeOf(await act('spin', 'hash'), 1);
      expect(log).toEqual([expect.stringMatching(/^raised after/)]);
      expect(replayWarnings).toEqual([expect.stringMatching(/^computed for seconds .* at (spin|main) \(acts\+0x/)]);
    });

    nightly(
      it.each([
        ['stop', /^n1 stopped one of its processes/],
        ['hog', /^n1 uses more than 2048 MiB of memory/],
      ]),
    )('ends the run as unsupported: %s', async (name, message) => {
      await expect(outcomeOf(await act(name as string), 1)).rejects.toThrow(message);
    });
  });

  it('leaves no process when the simulator is killed', async () => {
    const family = () => readdirSync('/proc').filter((pid) => commandOf(pid).endsWith(`\0family\0${folder}\0`));
    const script = `
      import { loadGuest } from './src/guests/load.ts';
      import { ScriptedGuests } from './test/support/scripted-guests.ts';
      const guests = new ScriptedGuests();
      const program = await loadGuest({ file: process.argv[1], args: ['family', process.argv[2]] });
      await guests.play(() => guests.start(guests.n1, program));
      console.log('started');
      setInterval(() => {}, 1000);`;
    const simulator = execa(process.execPath, ['--import', 'tsx', '--input-type=module', '-e', script, acts, folder]);
    try {
      await Promise.race([simulator, new Promise((resolve) => simulator.stdout.once('data', resolve))]);
      expect(family()).toHaveLength(2);
    } finally {
      simulator.kill('SIGKILL');
      await simulator.catch(() => {});
    }
    await expect.poll(family, { timeout: 120_000 }).toEqual([]);
  });
});

function commandOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8');
  } catch {
    return '';
  }
}
