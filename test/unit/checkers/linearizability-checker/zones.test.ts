import { describe, expect, it } from 'vitest';
import { ZoneTracker } from '../../../../src/checkers/linearizability-checker/register/zones.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { heldBy } from './held.js';

const NONE = -1;

/** Feeds calls and returns to a tracker, each with the next rank. The register's initial value is 0. */
class Events {
  readonly over: number[] = [];
  readonly zones: ZoneTracker;
  private rank = 0;
  private readonly calls = new Map<number, number>();

  /** @param earlierRead if given, the tracker drops no value */
  constructor(earlierRead?: Int32Array) {
    const options = { capacity: 4, over: (value: number) => this.over.push(value) };
    this.zones = new ZoneTracker({ ...options, ...(earlierRead && { earlierRead }) });
  }

  /** A moment between the events, with a rank of its own. */
  now(): number {
    return this.rank++;
  }

  call(value: number, replaces = NONE): this {
    this.calls.set(value, this.rank);
    expect(this.zones.callWrite(value, value, replaces, this.rank++)).toBe(true);
    return this;
  }

  return_(value: number): this {
    expect(this.zones.returnWrite(value, value, this.calls.get(value) as number, this.rank++)).toBe(undefined);
    return this;
  }

  write(value: number, replaces = NONE): this {
    return this.call(value, replaces).return_(value);
  }

  read(value: number): this {
    expect(this.zones.returnRead(100 + value, value, this.rank++, this.rank++)).toBe(undefined);
    return this;
  }

  collect(): this {
    this.zones.collect(this.rank);
    return this;
  }
}

describe('zones prove that the register held another value than a given one', () => {
  it('if the given value was never written, or can no longer be read', () => {
    const events = new Events().write(1).write(2).collect();
    expect(events.zones.heldOther(9, events.now(), events.now())).toBe(true);
    expect(events.zones.heldOther(1, events.now(), events.now())).toBe(true);
    expect(events.zones.heldOther(2, events.now(), events.now())).toBe(false);
  });

  it('before the write of the given value was called, and not afterwards', () => {
    const events = new Events();
    const before = events.now();
    events.call(1);
    const after = events.now();
    events.return_(1);
    expect(events.zones.heldOther(1, before, events.now())).toBe(true);
    expect(events.zones.heldOther(1, after, events.now())).toBe(false);
  });

  it('not while the write of the given value is running and no operation has read it', () => {
    const events = new Events().call(1);
    const call = events.now();
    events.write(2).read(2);
    expect(events.zones.heldOther(1, call, events.now())).toBe(false);
  });

  it('if a later value was already there', () => {
    const events = new Events().write(1);
    const call = events.now();
    events.call(2);
    const between = events.now();
    events.return_(2);
    expect(events.zones.heldOther(1, call, between)).toBe(false);
    expect(events.zones.heldOther(1, call, events.now())).toBe(true);
    // If two values were written at the same time, it is unknown which came later.
    const both = new Events().call(1).call(2);
    const during = both.now();
    both.return_(1).return_(2);
    expect(both.zones.heldOther(1, during, both.now())).toBe(false);
    expect(both.zones.heldOther(2, during, both.now())).toBe(false);
  });

  it('if one or several compare-and-sets had already replaced the given value', () => {
    const events = new Events().call(1).call(2, 1).call(3, 2);
    const call = events.now();
    events.return_(1).return_(2);
    const between = events.now();
    events.return_(3);
    expect(events.zones.heldOther(1, call, between)).toBe(true);
    expect(events.zones.heldOther(2, call, between)).toBe(false);
    expect(events.zones.heldOther(2, call, events.now())).toBe(true);
    expect(events.zones.heldOther(3, call, events.now())).toBe(false);
    // The write of 2 has not returned. But 3 has replaced 2, so the register held 2 before.
    const hidden = new Events().call(1).call(2, 1).call(3, 2);
    const during = hidden.now();
    hidden.return_(1).return_(3);
    expect(hidden.zones.heldOther(1, during, hidden.now())).toBe(true);
  });
});

describe('zones end', () => {
  it('once a later value exists and all running operations were called after that', () => {
    expect(new Events().write(1).collect().over).toEqual([0]);
    expect(new Events().write(1).write(2).write(3).collect().over).toEqual([0, 1, 2]);
    // An operation that began before 2 was written, and that is still running, may have read 1.
    const events = new Events().write(1);
    const m = events.now();
    events.write(2);
    events.zones.collect(m);
    expect(events.over).toEqual([0]);
  });

  it('not without a later value, however often they are read', () => {
    expect(new Events().read(0).read(0).collect().over).toEqual([]);
    expect(new Events().write(1).read(1).read(1).collect().over).toEqual([0]);
  });

  it('once an operation of any other value was called later, in whatever order the values are stored', () => {
    const together = new Events().call(1).call(2).call(3).return_(1).return_(2).return_(3);
    expect(together.read(1).collect().over).toEqual([0, 2, 3]);
    // The latest call of all is a read of 1, which cannot end the zone of 1. The write of 2 ends it, because it was called
    // after 1 was written. The write of 3 was called earlier.
    const around = new Events().call(3).write(1).call(2).read(1).return_(2).return_(3);
    expect(around.collect().over).toEqual([0, 1]);
  });

  it('for all members of a chain of compare-and-sets except the last one that certainly took effect', () => {
    expect(new Events().write(1).write(2, 1).write(3, 2).collect().over).toEqual([0, 2, 1]);
    expect(new Events().write(1, 0).write(2, 1).call(3, 2).collect().over).toEqual([1, 0]);
  });

  it('for all values but the current one, if that is certain and no operation is running', () => {
    expect(new Events().zones.onlyValue).toBe(0);
    expect(new Events().write(1).write(2).zones.onlyValue).toBe(2);
    expect(new Events().write(1).write(2, 1).zones.onlyValue).toBe(2);
    expect(new Events().call(1).call(2).return_(1).return_(2).zones.onlyValue).toBe(undefined);
    expect(new Events().call(1).call(2).return_(1).return_(2).read(1).zones.onlyValue).toBe(1);
  });

  it('and their slots and value numbers are reused', () => {
    for (const earlierRead of [undefined, new Int32Array(200)]) {
      const events = new Events(earlierRead).write(1).write(2, 1);
      expect(events.zones.onlyValue).toBe(2);
      expect(events.write(3).zones.onlyValue).toBe(3);
      expect(events.over).toEqual([0, 1, 2]);
      events.call(4).call(1).call(6).call(7).return_(4).return_(1).return_(6).return_(7);
      expect(events.read(6).zones.onlyValue).toBe(6);
      expect(events.over).toEqual([0, 1, 2, 3, 4, 1, 7]);
      // 1 is written again, while the chain that began with 1 ends.
      const chain = new Events(earlierRead).write(1).write(2, 1);
      expect(chain.zones.onlyValue).toBe(2);
      expect(chain.write(1).zones.onlyValue).toBe(1);
      expect(chain.over).toEqual([0, 1, 2]);
      expect(chain.read(1).zones.has(1)).toBe(true);
    }
  });

  it('and a slot of a compare-and-set may be reused for a write', () => {
    const events = new Events().call(1).call(2, 1).return_(2).return_(1).write(3);
    expect(events.zones.onlyValue).toBe(3);
    events.call(4).call(5).call(6).call(14, 4).call(15, 5).call(16, 6);
    events.return_(14).return_(15).return_(16).return_(4).return_(5).return_(6);
    expect(events.read(15).zones.onlyValue).toBe(15);
  });

  it('so memory does not grow with the history', () => {
    // Writes one value after another, and replaces each twice by compare-and-set. The numbers of values are reused.
    const held = (length: number) => {
      const zones = new ZoneTracker({ capacity: 4 });
      let rank = 0;
      for (let index = 0; index < length; index++) {
        const value = 1 + ((3 * index) % 60);
        const call = rank;
        zones.callWrite(0, value, NONE, rank++);
        zones.callWrite(0, value + 1, value, rank++);
        zones.callWrite(0, value + 2, value + 1, rank++);
        for (let each = 0; each < 3; each++) {
          expect(zones.returnWrite(0, value + each, call + each, rank++)).toBe(undefined);
          zones.collect(rank);
        }
      }
      return heldBy(zones);
    };
    expect(held(2000)).toBe(held(200));
    // One value that is replaced again and again.
    const chain = (length: number) => {
      const zones = new ZoneTracker({ capacity: 4 });
      for (let index = 0; index < length; index++) {
        const [value, replaced] = [1 + (index % 60), index === 0 ? NONE : 1 + ((index - 1) % 60)];
        expect(zones.callWrite(0, value, replaced, 2 * index)).toBe(true);
        expect(zones.returnWrite(0, value, 2 * index, 2 * index + 1)).toBe(undefined);
        zones.collect(2 * index + 2);
      }
      return heldBy(zones);
    };
    expect(chain(2000)).toBe(chain(200));
  });
});

describe('zones contradict each other', () => {
  const read = (zones: ZoneTracker, value: number, call: number, rank: number) =>
    zones.returnRead(100, value, call, rank);

  it('even if a read of an early member of a chain returns late', () => {
    const zones = new ZoneTracker({ capacity: 4 });
    zones.callWrite(1, 1, NONE, 0);
    zones.callWrite(3, 3, NONE, 1);
    expect(zones.returnWrite(1, 1, 0, 2)).toBe(undefined);
    // Rank 3 is left for the call of a read of 1.
    expect(zones.returnWrite(3, 3, 1, 4)).toBe(undefined);
    zones.callWrite(2, 2, 1, 5);
    expect(zones.returnWrite(2, 2, 5, 6)).toBe(undefined);
    expect(read(zones, 1, 3, 7)).toBe(undefined);
    // The write of 3 returned before 2 was written, and 2 replaced 1.
    expect(read(zones, 3, 8, 9)).toEqual({ operations: expect.arrayContaining([100, 2, 3]) });
  });

  it('even if one of them is the oldest', () => {
    const zones = new ZoneTracker({ capacity: 4 });
    zones.callWrite(1, 1, NONE, 0);
    zones.callWrite(2, 2, NONE, 1);
    expect(zones.returnWrite(1, 1, 0, 2)).toBe(undefined);
    expect(zones.returnWrite(2, 2, 1, 3)).toBe(undefined);
    zones.collect(4);
    expect(zones.has(0)).toBe(false);
    expect(read(zones, 1, 4, 5)).toBe(undefined);
    expect(read(zones, 2, 6, 7)).toBeDefined();
  });

  it('because of the call of a write that never returned, once its value was read', () => {
    const zones = new ZoneTracker({ capacity: 4 });
    zones.callWrite(2, 2, NONE, 0);
    // Rank 1 is left for the call of a read of 1.
    expect(zones.returnWrite(2, 2, 0, 2)).toBe(undefined);
    zones.callWrite(1, 1, NONE, 3);
    expect(read(zones, 1, 1, 4)).toBe(undefined);
    expect(zones.returnRead(101, 2, 5, 6)).toEqual({ operations: expect.arrayContaining([1, 2, 100, 101]) });
  });
});

describe('zones for more values than expected', () => {
  it('are created for any number of values', () => {
    expect(new Events().write(50).zones.onlyValue).toBe(50);
  });

  it('give the same results as with enough space from the beginning', () => {
    for (let seed = 1; seed <= 60; seed++) {
      const random = new Random(seed);
      const pick = random.chance(0.5);
      const tell = (capacity: number, chance: Random): unknown[] => {
        const said: unknown[] = [];
        const over = (value: number) => said.push(['over', value]);
        const zones = new ZoneTracker({ capacity, over, ...(pick && { earlierRead: new Int32Array(2000) }) });
        const running: { value: number; call: number; read: boolean }[] = [];
        let rank = 0;
        let values = 0;
        for (let op = 0; op < 150; op++) {
          const read = chance.chance(0.4);
          const value = read ? Math.max(0, values - chance.int(0, 3)) : ++values;
          if (!read) zones.callWrite(op, value, chance.chance(0.3) ? value - 1 : NONE, rank);
          running.push({ value, call: rank++, read });
          if (running.length < 30) continue;
          const [ends] = running.splice(chance.int(0, running.length - 1), 1);
          if (ends === undefined) continue;
          const conflict = ends.read
            ? zones.returnRead(op, ends.value, ends.call, rank++)
            : zones.returnWrite(op, ends.value, ends.call, rank++);
          if (conflict) return [...said, conflict];
          zones.collect(running[0]?.call ?? rank);
          said.push(zones.heldOther(value, 0, rank));
        }
        return [...said, pick && zones.linearization(2000)];
      };
      expect(tell(1, new Random(seed)), `seed ${seed}`).toEqual(tell(500, new Random(seed)));
    }
  });
});
