import { resolve } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { GuestNode } from '../../../../src/guests/hosting/guest-node.js';
import { loadGuest } from '../../../../src/guests/load.js';
import { LossDescriber } from '../../../../src/results/words/describe-disk-loss.js';
import { NATIVE_GUESTS } from '../../../support/linux-guests.js';
import { buildFolder, compileC, lacksSupervisor, lacksTool, takeLog, withGuests } from '../../../support/native.js';
import { sized } from '../../../support/nightly.js';
import type { ScriptedGuests } from '../../../support/scripted-guests.js';
import { compareSequences } from '../../../support/sequences.js';

describe.skipIf((await lacksSupervisor()) || lacksTool('python3'))('the simulated Linux', () => {
  const folder = buildFolder();
  let python: string;
  beforeAll(async () => {
    python = (await execa('python3', ['-c', 'import sys; print(sys.executable)'])).stdout;
  });
  /** Replaces the node's process by a probe, and returns what that prints. */
  const probe = async (guests: ScriptedGuests, node: GuestNode, words: string, ms = 300) => {
    const args = ['-BS', resolve(NATIVE_GUESTS, 'probes.py'), ...words.split(' ')];
    await guests.start(node, await loadGuest({ file: python, args }), ms);
    return takeLog(node);
  };
  const once = (words: string, ms?: number) => withGuests(1, (guests) => probe(guests, guests.n1, words, ms));

  it('answers generated sequences of calls as the real kernel does', async () => {
    const file = await compileC('sequences', folder);
    const batch = sized(25, 200);
    for (let first = 0; first < sized(25, 2000); first += batch) {
      const { calls, differences } = await compareSequences(file, folder, first, batch);
      expect(differences).toEqual([]);
      expect(calls).toBeGreaterThan(25 * batch);
    }
  });

  it('keeps after a kill all that a process has left, and after a power failure only its disk', () =>
    withGuests(1, async (guests) => {
      const { n1 } = guests;
      const look = async () => {
        const lines = await probe(guests, n1, 'leftovers', 2000);
        const [segment, pid, boot, up, socketFile, port] = lines.slice(5).map((line) => line.split(' ').at(-1));
        return { disk: lines.slice(0, 4), memory: lines[4], segment, pid, boot, up, socketFile, port };
      };
      const [first, second, third] = [await look(), await look(), await look()];
      expect(first).toMatchObject({ segment: 'False', up: '60', socketFile: 'done', port: 'done' });
      expect(second).toMatchObject({ segment: 'True', boot: first.boot, socketFile: 'EADDRINUSE', port: 'EADDRINUSE' });
      expect([...second.disk, second.memory].join()).not.toContain('ENOENT');
      expect(second.disk[0]).toContain(' 1234567891)');
      expect(third).toEqual({ ...second, pid: third.pid, up: '64' });
      expect(new Set([first.pid, second.pid, third.pid]).size).toBe(3);
      n1.losePower();
      const rebooted = await look();
      expect(rebooted).toMatchObject({ disk: second.disk, segment: 'False', up: '60', port: 'done' });
      expect(rebooted.memory).toContain('ENOENT');
      expect(rebooted.boot).not.toBe(first.boot);
    }));

  it.each(['dsync', 'msync'])('syncs only the range that %s covers', async (way) => {
    const seen = new Set<string>();
    for (let seed = 1; seed <= 8 && !seen.has('o n'); seed++) {
      await withGuests(seed, async (guests) => {
        await probe(guests, guests.n1, `syncs ${way}`);
        guests.n1.losePower();
        for (const line of await probe(guests, guests.n1, `syncs ${way}`)) seen.add(line);
      });
    }
    expect([...seen].filter((line) => line !== 'n n')).toEqual(['o n']);
  });

  it('refuses a write with O_DIRECT that is not aligned', async () => {
    expect(await once('direct')).toEqual(['True', '4096 EINVAL']);
  });

  it('keeps the room that was reserved, also on a full disk', () =>
    withGuests(1, async (guests) => {
      await probe(guests, guests.n1, 'reserve first');
      guests.n1.disk.faults.full = 1;
      expect(await probe(guests, guests.n1, 'reserve later')).toEqual(['8192 ENOSPC']);
    }));

  it.each([
    ['synced', 'folder a.c.ef....'],
    ['unsynced', 'abcdefgh folder'],
  ])('punches holes, zeroes ranges and swaps names; %s, a power failure leaves "%s"', (when, left) =>
    withGuests(1, async (guests) => {
      expect(await probe(guests, guests.n1, `holes ${when}`)).toEqual(['folder a.c.ef....']);
      guests.n1.losePower(['unsynced', 'names']);
      expect(await probe(guests, guests.n1, 'holes later')).toEqual([left]);
    }),
  );

  it('keeps only the used pages of a sparse file, also over a power failure', () =>
    withGuests(1, async (guests) => {
      expect(await probe(guests, guests.n1, 'sparse first')).toEqual(['1 0 1 1']);
      guests.n1.losePower(['unsynced']);
      expect(await probe(guests, guests.n1, 'sparse later')).toEqual(['1 0 1 1']);
      expect(guests.n1.disk.system.find('/assay/data/sparse')).toHaveProperty('current.usedBytes', 3 * 4096);
    }));

  it.each([
    ['stores', 'ASSAY_NODE_DISK', 'MiB', 'keeps more than 3 MiB'],
    ['writes', 'ASSAY_NODE_DISK', 'm', 'keeps more than 3 MiB'],
    ['threads', 'ASSAY_NODE_THREADS', '', 'more than 3 threads'],
  ])('limits %s by %s', async (what, variable, unit, message) => {
    onTestFinished(() => void Reflect.deleteProperty(process.env, variable));
    process.env[variable] = 'lots';
    await expect(once(`takes ${what}`)).rejects.toThrow(`${variable} cannot be "lots"`);
    process.env[variable] = `3${unit}`;
    await expect(once(`takes ${what}`)).rejects.toThrow(message);
    process.env[variable] = `20${unit}`;
    expect(await once(`takes ${what}`)).toEqual(['done']);
  });

  it('refuses on a full disk only what needs a block', () =>
    withGuests(1, async (guests) => {
      await probe(guests, guests.n1, 'full first');
      guests.n1.disk.faults.full = 1;
      expect(await probe(guests, guests.n1, 'full later')).toEqual(['done 1 done', 'ENOSPC ENOSPC ENOSPC']);
    }));

  it('writes old stores back, and tells of the damaged file that the next process reads', () =>
    withGuests(1, async (guests) => {
      await probe(guests, guests.n1, 'ages first', 60_000);
      guests.n1.kill();
      const losses = guests.n1.disk.losePower(['unsynced']).each;
      expect(await probe(guests, guests.n1, 'ages later')).toEqual(['a.']);
      expect(new LossDescriber().describe(losses)).toMatch(
        /^[^(]* of .assay.data.mapped \(the restarted program read that file; [^(]*\) and 2 more changes$/,
      );
    }));

  it('loses bytes despite sync_file_range, and says why', () =>
    withGuests(1, async (guests) => {
      expect(await probe(guests, guests.n1, 'flushes')).toEqual(['0', '0']);
      guests.n1.kill();
      expect(new LossDescriber().describe(guests.n1.disk.losePower(['unsynced']).each)).toMatch(
        /of early \(.*; the program called sync_file_range, which makes nothing durable\) and .* of late \([^;]*\)$/,
      );
    }));

  it('has the device that spares aws-lc its measurements of jitter', async () => {
    expect(await once('generation')).toEqual(['4']);
  });

  it('refuses io_uring as a kernel without it does, so that a program can fall back', async () => {
    expect(await once('ring')).toEqual(['-1 ENOSYS']);
  });

  it('refuses MSG_MORE for UDP, rather than send a part of a datagram', async () => {
    expect(await once('corks')).toEqual(['ENOTSUP']);
  });

  it('has figures in /proc that agree with each other and with the calls', async () => {
    expect(await once('figures', 6000)).toEqual([
      ...['rested True', 'fields True R True', 'cpu True True', 'memory True True', 'uptime True'],
      ...['processes True True', 'device True', 'sockets True', 'owner True True', 'profiled'],
    ]);
  });

  it('has the address on an interface of its own, and a name server', async () => {
    expect(await once('names')).toEqual([
      "[(1, 'lo'), (2, 'eth0')]",
      '10.0.0.1',
      "['10.0.0.2']",
      '10.0.0.2',
      'error 3',
    ]);
  });

  it('shares a port among listeners, lets a full backlog stall, and takes IPv4 on a socket of IPv6', async () => {
    expect(await once('sharing')).toEqual([
      'listeners 2 6',
      "backlog ['done', 'done', 'timed out'] True",
      'mapped ::ffff:10.0.0.1 True',
    ]);
  });

  it('wakes a thread whose robust mutex has lost its owner', async () => {
    expect(await once('bereaved')).toEqual(['EOWNERDEAD']);
  });

  it('ends a blocked call as Linux does when its socket is half closed or closed, or a signal comes', async () => {
    expect(await once('blocked', 70_000)).toEqual([
      ...['half-closed EAGAIN', 'queued error ECONNREFUSED EAGAIN', "closed b'mine'", "then b''"],
      ...['signalled EINTR', 'put off []'],
    ]);
  });

  it('frees a mapped file that is deleted, and refuses to punch a hole into it', () =>
    withGuests(1, async (guests) => {
      const name = `segment-${process.pid}`;
      expect(await probe(guests, guests.n1, `segments ${name}`)).toEqual(['ENOTSUP', 'ENOTSUP', 'ENOTSUP']);
      // The supervisor holds the last one until the next is mapped.
      const held = await execa('sh', ['-c', `find /proc/[0-9]*/fd -lname '*/${name} (deleted)'`], { reject: false });
      expect(held.stdout.split('\n')).toEqual([expect.stringContaining('/fd/')]);
    }));

  it('delivers all that a write has taken, and resets a writer whose full window was lost with the power', () =>
    withGuests(1, async (guests) => {
      const { n1, n2 } = guests;
      await probe(guests, n1, 'narrow');
      expect(await probe(guests, n2, 'flood n1', 1000)).toEqual([]);
      expect(takeLog(n1)).toEqual([`${2 ** 19}`]);
      n1.losePower();
      await probe(guests, n1, 'direct', 8000);
      expect(takeLog(n2)).toEqual(['ECONNRESET']);
    }));

  it('stamps a datagram when it arrives, and brings the reply back over the shared loopback', () =>
    withGuests(1, async (guests) => {
      await probe(guests, guests.n1, 'echo');
      expect(await probe(guests, guests.n2, 'shout')).toEqual(["b'hello' True"]);
      expect(takeLog(guests.n1)).toEqual(['stamp True']);
    }));

  it('connects peers that have a port each on 127.0.0.1, through the faults of their link', () =>
    withGuests(1, async (guests) => {
      const { n1, n2 } = guests;
      await probe(guests, n1, 'peer 7001,7002');
      expect(await probe(guests, n2, 'peer 7002,7001')).toContain('n1');
      expect(takeLog(n1)).toContain('n2');
      for (const link of guests.network.linksOf([{ from: 'n1', to: 'n2' }])) link.faults.cuts++;
      await guests.wait(200);
      takeLog(n1);
      await guests.wait(400);
      expect(new Set(takeLog(n1))).toEqual(new Set(['timed out']));
    }));

  it("does not lead a node to another's loopback while their ports may be the same", () =>
    withGuests(1, async (guests) => {
      await probe(guests, guests.n1, 'peer 7001,7001');
      expect(new Set(await probe(guests, guests.n2, 'peer 7001'))).toEqual(new Set(['ECONNREFUSED']));
    }));
});
