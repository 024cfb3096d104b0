import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { crashSignatureOf } from '../../../../src/checkers/nodes/crashes/crash-signature.js';
import { realTimeCounterCaveat } from '../../../../src/guests/linux/host.js';
import { loadGuest } from '../../../../src/guests/load.js';
import { messagesHeader } from '../../../support/messages-header.js';
import { buildFolder, compileC, lacksSupervisor, outcomeOf, takeLog, withGuests } from '../../../support/native.js';
import { ELSEWHERE, HERE } from '../../../support/platform.js';
import { ScriptedGuests } from '../../../support/scripted-guests.js';

it("the supervisor's header has the messages as they are defined", () => {
  const path = 'src/guests/linux/supervisor/wire/messages.h';
  if (process.env.UPDATE) writeFileSync(path, messagesHeader());
  expect(readFileSync(path, 'utf8')).toBe(messagesHeader());
});

describe.skipIf(await lacksSupervisor())('a Linux program under the supervisor', () => {
  const folder = buildFolder();
  let acts: string;
  const act = (...args: string[]) => loadGuest({ file: acts, args });
  beforeAll(async () => {
    acts = await compileC('acts.c', folder);
  });

  it('wakes when its wall clock jumps past its deadline, and sleeps by the rate of its clock', () =>
    withGuests(1, async (guests) => {
      const { n1, n2 } = guests;
      await guests.start(n1, await act('wall'));
      expect(takeLog(n1)).toEqual([]);
      n1.clock.jumpWall(3_600_000);
      await guests.wait(1);
      expect(takeLog(n1)).toEqual(['an hour later']);
      n2.clock.setRate(3600);
      await guests.start(n2, await act('wall'), 900);
      expect(takeLog(n2)).toEqual([]);
      await guests.wait(200);
      expect(takeLog(n2)).toEqual(['an hour later']);
    }));

  it('goes on with its other threads while one is stalled', () =>
    withGuests(1, async (guests) => {
      const { n1 } = guests;
      const speakers = async () => {
        takeLog(n1);
        await guests.wait(100);
        return new Set(takeLog(n1)).size;
      };
      await guests.start(n1, await act('threads'));
      n1.stall('any');
      await guests.wait(20);
      expect(await speakers()).toBe(1);
      n1.stall('none');
      expect(await speakers()).toBe(2);
    }));

  it('sends datagrams over the links, which a cut loses', () =>
    withGuests(1, async (guests) => {
      await guests.start(guests.n2, await act('gossip'));
      await guests.start(guests.n1, await act('gossip'));
      expect(takeLog(guests.n2)).toContain('news');
      for (const link of guests.network.linksOf([{ from: 'n1', to: 'n2' }])) link.faults.cuts++;
      await guests.wait(1);
      takeLog(guests.n2);
      await guests.wait(100);
      expect(takeLog(guests.n2)).toEqual([]);
    }));

  it.each([
    ['wait', 'wait4'],
    ['flock', 'flock'],
    ['fcntl', 'fcntl'],
    ['fifo', 'openat'],
    ['pipe', 'write'],
  ])('does not try a blocked call again while others use files and sockets: %s', async (way, call) => {
    let tries = 0;
    const guests = new ScriptedGuests(1, undefined, (_timeUs, _node, text) => {
      if (text.startsWith(`${call} `)) tries++;
    });
    const program = await act('block', way);
    await guests.play(() => guests.start(guests.n1, program)).finally(() => guests.n1.stop());
    expect(takeLog(guests.n1)).toEqual(['free', `${way}: done`]);
    // The others have 50 rounds.
    expect(tries).toBeLessThan(15);
  });

  it('sends about as often in a loop on the clock as on a real machine', async () => {
    const [sends] = (await outcomeOf(await act('flood'), 1)).log.map(Number);
    expect(sends).toBeGreaterThan(500);
    expect(sends).toBeLessThan(2000);
  });

  it('keeps the order of its threads and its times if it logs more', async () => {
    const logOf = async (way: string) => (await outcomeOf(await act('race', way), 1)).log;
    const [[quiet], logging] = [await logOf('quiet'), await logOf('logging')];
    expect(quiet).toMatch(/ab+a.*ba+b.* at \d+$/);
    expect(logging).toHaveLength(201);
    expect(logging.at(-1)).toBe(quiet);
  });

  it('lets time pass while it logs in a loop', async () => {
    expect((await outcomeOf(await act('log-until-raised'), 1)).log.at(-1)).toBe('raised');
  });

  describe('on its disk', () => {
    it('finds its links, permissions and /tmp again', () =>
      withGuests(1, async (guests) => {
        for (const _ of [1, 2]) await guests.start(guests.n1, await act('names'));
        expect(takeLog(guests.n1)).toEqual(['naming: done', '3 bytes, 2 names, mode 640']);
      }));

    it('meets a full, an unreadable and a slow disk', () =>
      withGuests(1, async (guests) => {
        const under = async (faults: Partial<typeof guests.n1.disk.faults>) => {
          Object.assign(guests.n1.disk.faults, { full: 0, unreadable: 0, slowUs: 0 }, faults);
          await guests.start(guests.n1, await act('disk'), 10_000);
          return takeLog(guests.n1).filter((line) => !/done|0 s/.test(line));
        };
        expect(await under({})).toEqual([]);
        expect(await under({ full: 1 })).toEqual(['grow: No space left on device']);
        expect(await under({ unreadable: 1 })).toEqual(['read: Input/output error']);
        expect(await under({ slowUs: 5e6 })).toEqual(['sync: 5 s']);
      }));

    it('meets them in a shared mapping too, and a flipped bit until it stores over it', () =>
      withGuests(1, async (guests) => {
        const under = async (faults: Partial<typeof guests.n1.disk.faults>) => {
          Object.assign(guests.n1.disk.faults, { full: 0, unreadable: 0, slowUs: 0 }, faults);
          await guests.start(guests.n1, await act('mapping'), 20_000);
          guests.n1.losePower();
          return takeLog(guests.n1).join('; ');
        };
        expect(await under({})).toBe('0 bits, msync: 0 s; grow: done');
        expect(guests.n1.flipBit()).toBeDefined();
        expect(await under({})).toBe('1 bits, msync: 0 s; grow: done');
        // As on ext4, a hole needs no space.
        expect(await under({ full: 1 })).toBe('0 bits, msync: 0 s; grow: done');
        expect(await under({ slowUs: 5e6 })).toBe('0 bits, msync: 5 s; grow: done');
        expect(await under({ unreadable: 1 })).toBe('mmap: Input/output error');
      }));
  });

  describe('at its limits', () => {
    it("gets the processor's random numbers, its counter and its keys from the seed", async () => {
      const drawn = async (seed: number) => (await outcomeOf(await act('processor'), seed)).log;
      const first = await drawn(1);
      expect(new Set(first).size).toBe(3);
      expect(await drawn(1)).toEqual(first);
      expect(await drawn(2)).not.toEqual(first);
    });

    it('finds seeded jitter in a rising counter, but only if it reads the counter many times in a row', async () => {
      const steps = async (seed: number) =>
        (await outcomeOf(await act('jitter'), seed)).log.map((line) => line.split(' ').map(Number));
      const [many = [], few] = await steps(1);
      expect(new Set(many).size).toBeGreaterThan(100);
      expect(Math.min(...many)).toBeGreaterThan(0);
      expect(new Set(few).size).toBe(1);
      expect(await steps(1)).toEqual([many, few]);
      expect(await steps(2)).not.toEqual([many, few]);
    });

    it('reads the real counter in code that it makes only where the run names that limit', async () => {
      const read = async () => (await outcomeOf(await act('new-code'), 1)).log.join();
      const [first, second] = [await read(), await read()];
      expect(first).toMatch(/^\d+$/);
      expect(first === second).toBe(realTimeCounterCaveat() === undefined);
    });

    it('ends the run as unsupported at a call that the supervisor lacks', async () => {
      await expect(outcomeOf(await act('semget'), 1)).rejects.toThrow(/^n1 called semget, which/);
    });

    it.each([
      ['sctp', /^n1 needs sockets of the protocol 132, .*It logged: sctp: Protocol not supported/],
      ['/var/state', /^n1 wants to change a file of the host machine/],
      ['/proc/zoneinfo', /^n1 needs a file in \/proc or \/sys/],
    ])('is not blamed if it ends because %s is refused, but for a later error', async (what, message) => {
      await expect(outcomeOf(await act('refused', what), 1)).rejects.toThrow(message);
      const { end } = await outcomeOf(await act('refused', what, 'bad checksum'), 1);
      expect(end).toMatchObject({ exitCode: 1, refused: [expect.any(String)] });
    });

    it('gets no hint at a refusal that one of its processes has done without', () =>
      withGuests(1, async (guests) => {
        const program = await act('refused', 'sctp', 'bad checksum');
        await guests.start(guests.n1, program);
        guests.n1.served();
        await guests.start(guests.n1, program);
        expect(guests.crashes.map(({ refused }) => refused?.length)).toEqual([1, undefined]);
      }));

    it('is blamed if its last words tell of an error that was no refusal', async () => {
      const { end } = await outcomeOf(await act('refused', '/proc/meminfo', 'Function not implemented'), 1);
      expect(end?.exitCode).toBe(1);
    });

    it('finds a file of /proc that its adapter gives it', () =>
      withGuests(1, async (guests) => {
        guests.n1.putFile('/proc/mounts', 'disk / ext4 rw 0 0');
        await guests.start(guests.n1, await act('refused', '/proc/mounts'));
        expect(takeLog(guests.n1)).toEqual(['/proc/mounts: done']);
      }));

    it('has its signal, its place and the end of its log in a crash', async () => {
      const { end } = await outcomeOf(await act('crash'), 1);
      expect(end?.reason).toBe('it was killed by SIGSEGV');
      // Its callers follow where the compiler keeps frame pointers.
      expect(end?.log.slice(0, 3)).toEqual([
        ...['last words', 'was killed by SIGSEGV'],
        expect.stringMatching(/^at main \(acts\+0x/),
      ]);
    });

    it.skipIf(process.arch !== 'x64')('has a crash in strlen named by its caller, on x64', async () => {
      const { end } = await outcomeOf(await act('crash-in-libc'), 1);
      expect(end && crashSignatureOf(end)).toBe('main: SIGSEGV');
    });

    it('may exit while it is removed from its cluster, but not by a signal', () =>
      withGuests(1, async (guests) => {
        guests.n1.leave('removed');
        await guests.start(guests.n1, await act('names'));
        await guests.start(guests.n1, await act('crash'));
        expect(guests.crashes).toMatchObject([{ reason: 'it was killed by SIGSEGV' }]);
      }));

    it('is refused by name if it is built for the other architecture', async () => {
      const file = join(folder, 'foreign');
      writeFileSync(file, readFileSync(acts).fill(ELSEWHERE.elf, 18, 19), { mode: 0o755 });
      await expect(loadGuest({ file, args: [] })).rejects.toMatchObject({
        message: expect.stringMatching(`which is built for .*${ELSEWHERE.name}`),
        wayOut: expect.stringContaining(`GOARCH=${HERE.go} go build`),
      });
    });
  });

  it('reaches neither the sockets nor the folders of the machine', async () => {
    const own = join(folder, 'own');
    mkdirSync(own);
    let connections = 0;
    const [byPath, byPort] = [createServer(() => connections++), createServer(() => connections++)];
    await new Promise<void>((resolve) => byPath.listen(join(own, 'socket'), resolve));
    await new Promise<void>((resolve) => byPort.listen(0, '127.0.0.1', resolve));
    try {
      const { log } = await outcomeOf(await act('reach', own, String((byPort.address() as AddressInfo).port)), 1);
      expect(log).toEqual([
        'enter: done',
        'write: Read-only file system',
        'unix: Connection refused',
        'tcp: Connection refused',
      ]);
      expect([connections, readdirSync(own)]).toEqual([0, ['socket']]);
    } finally {
      byPath.close();
      byPort.close();
    }
  });
});
