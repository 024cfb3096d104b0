import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { HarnessClock } from '../../../../src/backends/sim/clocks.js';
import { SimDisk } from '../../../../src/backends/sim/disk.js';
import { HostedNodeDisk } from '../../../../src/backends/sim/files/host-disk.js';
import { World } from '../../../../src/backends/sim/world.js';
import { decodeRecords, WAL_FILE, WriteAheadLog } from '../../../../src/consensus/node/wal.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { sleep } from '../../../../src/core/ports/clock.js';
import type { PowerDamage } from '../../../../src/core/ports/faults.js';

class Machine {
  readonly world = new World();
  incarnation = 1;
  readonly device: SimDisk;
  readonly disk: HostedNodeDisk;

  constructor(seed: number) {
    this.device = new SimDisk(this.world, new Random(seed));
    this.disk = new HostedNodeDisk(this.device, this);
  }

  kill(): void {
    this.incarnation++;
    this.disk.close();
  }

  losePower(damage: readonly PowerDamage[] = []): number {
    this.kill();
    return this.device.losePower([...damage, 'appends']).bytes;
  }

  deliver(event: { handle(): void }): void {
    event.handle();
  }

  elapse(us: number): Promise<void> {
    return this.world.run(() => sleep(new HarnessClock(this.world), us), new AbortController().signal);
  }

  text(): string {
    return Buffer.from(this.disk.read('wal') ?? []).toString();
  }

  append(text: string): void {
    this.disk.append('wal', Buffer.from(text));
  }
}

describe('a simulated disk', () => {
  it('keeps synced writes and a prefix of the others in a power failure', async () => {
    const writes = fc.array(fc.stringMatching(/^[a-z]{1,9}$/), { maxLength: 6 });
    const lengths = new Set<number>();
    await fc.assert(
      fc.asyncProperty(fc.nat(), writes, writes, async (seed, synced, unsynced) => {
        const machine = new Machine(seed);
        for (const text of synced) machine.append(text);
        let durable = false;
        machine.disk.sync('wal', () => {
          durable = true;
        });
        await machine.elapse(10_000);
        expect(durable).toBe(true);
        for (const text of unsynced) machine.append(text);
        const all = synced.join('') + unsynced.join('');
        const lost = machine.losePower();
        expect(all.startsWith(machine.text())).toBe(true);
        expect(machine.text().startsWith(synced.join(''))).toBe(true);
        expect(machine.text().length + lost).toBe(all.length);
        if (unsynced.length > 0) lengths.add(lost);
      }),
      { seed: 1 },
    );
    // Some power failures must lose nothing, and others different amounts. Otherwise the property above is hardly
    // tested.
    expect(lengths.has(0) && lengths.size > 5).toBe(true);
  });

  it('keeps all writes of a killed process; they are durable once the next process has read them', () => {
    const unread = new Set<string>();
    for (let seed = 0; seed < 50; seed++) {
      const machine = new Machine(seed);
      machine.append('written');
      machine.kill();
      machine.losePower();
      unread.add(machine.text());

      machine.append(' again');
      machine.kill();
      const read = machine.text();
      expect(read.endsWith(' again')).toBe(true);
      machine.losePower();
      expect(machine.text()).toBe(read);
    }
    expect(unread.size).toBeGreaterThan(3);
  });

  it('replaces a file completely or not at all', async () => {
    const outcomes = new Set<string>();
    for (let seed = 0; seed < 50; seed++) {
      const machine = new Machine(seed);
      machine.append('old');
      machine.disk.sync('wal', () => {});
      await machine.elapse(10_000);
      machine.disk.replace('wal', Buffer.from('new'), () => {});
      machine.append(' and more');
      machine.losePower();
      outcomes.add(machine.text());
    }
    expect([...outcomes].sort()).toEqual(['new', 'old']);
  });

  it('completes operations on a file in the order of the requests', async () => {
    const machine = new Machine(1);
    const done: string[] = [];
    machine.append('old');
    machine.disk.sync('wal', () => done.push('sync'));
    machine.disk.replace('wal', Buffer.from('new'), () => done.push('replace'));
    machine.append('er');
    machine.disk.sync('wal', () => done.push('sync again'));
    await machine.elapse(100_000);
    expect(done).toEqual(['sync', 'replace', 'sync again']);
    expect(machine.text()).toBe('newer');
    machine.losePower();
    expect(machine.text()).toBe('newer');
  });

  it('calls no callbacks of a dead process', async () => {
    const machine = new Machine(1);
    machine.append('x');
    machine.disk.sync('wal', () => expect.unreachable());
    machine.kill();
    await machine.elapse(100_000);
  });

  it('returns the records of a log without encoding them, equal to those that decoding gives', async () => {
    const machine = new Machine(1);
    const wal = new WriteAheadLog(machine.disk);
    const records = [{ number: 1 }, { text: 'zwölf' }, { list: [null, true, 3] }];
    wal.replace(records.slice(0, 1), () => {});
    await machine.elapse(10_000);
    wal.append(records.slice(1));
    machine.kill();
    const unread = wal.recover();
    expect(unread).toEqual({ records, tornBytes: 0 });
    expect(decodeRecords(machine.disk.read(WAL_FILE) ?? new Uint8Array(), WAL_FILE)).toMatchObject(unread);
    // Recovered records are durable, even if the power fails before the next sync.
    expect(machine.losePower()).toBe(0);
    expect(wal.recover()).toMatchObject({ records });
  });

  it('leaves a torn tail after some power failures, which the log recognizes', () => {
    const torn = [1, 2, 3, 4, 5, 6, 7, 8].map((seed) => {
      const machine = new Machine(seed);
      const wal = new WriteAheadLog(machine.disk);
      wal.append([{ number: 1 }, { number: 2 }]);
      machine.losePower();
      const { records, tornBytes } = wal.recover();
      expect([{ number: 1 }, { number: 2 }].slice(0, records.length)).toEqual(records);
      return tornBytes > 0;
    });
    expect(torn).toContain(true);
    expect(torn).toContain(false);
  });

  it.each<PowerDamage>(['reorder', 'sectors'])('leaves holes with `%s`, where the log ends', async (damage) => {
    const records = [90, 700, 30, 400, 1200].map((length) => ({ text: 'x'.repeat(length) }));
    let holes = 0;
    for (let seed = 0; seed < 100; seed++) {
      const machine = new Machine(seed);
      const wal = new WriteAheadLog(machine.disk);
      wal.append(records.slice(0, 1));
      wal.sync(() => {});
      await machine.elapse(10_000);
      wal.append(records.slice(1));
      machine.losePower([damage]);
      if (/\0{20}.*x/s.test(machine.text())) holes++;
      const recovered = new WriteAheadLog(machine.disk).recover().records;
      expect(recovered).toEqual(records.slice(0, Math.max(1, recovered.length)));
    }
    expect(holes).toBeGreaterThan(5);
  });

  it('leaves no hole before a synced record: the log takes one for damage', async () => {
    const machine = new Machine(1);
    const wal = new WriteAheadLog(machine.disk);
    wal.append([{ text: 'x'.repeat(2000) }, { number: 2 }]);
    wal.sync(() => wal.append([{ number: 3 }]));
    await machine.elapse(10_000);
    const bytes = machine.disk.read(WAL_FILE)?.fill(0, 512, 1024) ?? new Uint8Array();
    expect(() => decodeRecords(bytes, WAL_FILE)).toThrow('is damaged at byte 0');
  });

  it('reports each write for which it has no space, and stores at most a part of it', async () => {
    const lengths = new Set<number>();
    for (let seed = 0; seed < 20; seed++) {
      const machine = new Machine(seed);
      const errors: (Error | undefined)[] = [];
      const sync = async () => {
        machine.disk.sync('wal', (error) => errors.push(error));
        await machine.elapse(10_000);
      };
      machine.append('stored');
      await sync();
      machine.device.faults.full++;
      machine.append(' too long');
      await sync();
      machine.disk.replace('wal', Buffer.from('new'), (error) => errors.push(error));
      machine.device.faults.full--;
      // The process cannot know what the disk holds, so the error stays until the next process reads the file.
      machine.append(' later');
      await sync();
      expect(errors).toEqual([undefined, ...Array(3).fill(expect.objectContaining({ code: 'no-space' }))]);
      machine.kill();
      expect('stored too lon'.startsWith(machine.text())).toBe(true);
      lengths.add(machine.text().length);
    }
    expect(lengths.size).toBeGreaterThan(3);
    expect(Math.min(...lengths)).toBeGreaterThanOrEqual('stored'.length);
  });

  it('flips one bit, which the log always notices, and restores it', () => {
    const records = [{ number: 1 }, { text: 'zwölf' }, { list: [null, true, 3] }];
    for (let seed = 0; seed < 300; seed++) {
      const machine = new Machine(seed);
      const wal = new WriteAheadLog(machine.disk);
      wal.append(records);
      const damage = machine.disk.flipBit(WAL_FILE);
      expect(() => wal.recover(), damage?.detail).toThrow('is damaged at byte');
      damage?.restore();
      expect(wal.recover()).toMatchObject({ records, tornBytes: 0 });
    }
    expect(new Machine(1).disk.flipBit(WAL_FILE)).toBeUndefined();
  });

  it('does not restore a bit in a file that was replaced since', async () => {
    const machine = new Machine(1);
    machine.append('old');
    const damage = machine.disk.flipBit(WAL_FILE);
    machine.disk.replace('wal', Buffer.from('new'), () => {});
    await machine.elapse(10_000);
    damage?.restore();
    expect(machine.text()).toBe('new');
  });
});
