import { describe, expect, it } from 'vitest';
import { FileSystem } from '../../../../src/backends/sim/files/file-system.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { lossToRepeat, type TargetLoss } from '../../../../src/core/ports/disk-loss.js';
import type { PowerDamage } from '../../../../src/core/ports/faults.js';
import { LossDescriber } from '../../../../src/results/words/describe-disk-loss.js';

/** Every distinct sentence, over many seeds, with which a story describes the losses of a power failure after `act`. */
function told(damage: PowerDamage[], seconds: number, act: (system: FileSystem) => void): string[] {
  const sentences = Array.from({ length: 40 }, (_, seed) => {
    const system = new FileSystem();
    act(system);
    return system
      .losePower(damage, new Random(seed), seconds * 1e6)
      .each.map((loss) => new LossDescriber().describe([loss]));
  });
  return [...new Set(sentences.flat())].sort();
}

function create(system: FileSystem): void {
  const namings = [{ ...system.locate('/db'), inode: system.newFile(new Uint8Array(), 0) }];
  system.names.add({ number: system.nextNumber(), namings, call: { step: 'create', path: '/db', timeUs: 0 } });
}

it('a name is undone only by the file systems that have not committed it', () => {
  expect(told(['recent-names'], 2, create)).toEqual([
    'the creation of db 2.00 s before (ext4, XFS and btrfs could undo it)',
  ]);
  expect(told(['recent-names'], 14, create)).toEqual([
    'the creation of db 14.00 s before (XFS and btrfs could undo it)',
  ]);
  expect(told(['recent-names'], 31, create)).toEqual([]);
  expect(told(['names'], 31, create)).toEqual([expect.stringContaining('POSIX allows that, but ext4 and XFS would')]);
});

it('the damage `unsynced` loses all that can be lost, with every seed', () => {
  for (let seed = 0; seed < 20; seed++) {
    const system = new FileSystem();
    const file = system.putFile('/wal', Uint8Array.of(1), 0);
    expect(system.hasUnsyncedWrites).toBe(false);
    for (const byte of [2, 3]) file.append(system.nextNumber(), Uint8Array.of(byte));
    create(system);
    expect(system.hasUnsyncedWrites).toBe(true);
    system.losePower(['unsynced', 'recent-names'], new Random(seed), 0);
    expect(system.files().map(([path, { current }]) => [path, current.size])).toEqual([['/wal', 1]]);
  }
});

describe('a power failure that is aimed', () => {
  const DAMAGES: PowerDamage[][] = [[], ['sectors', 'reorder', 'names'], ['appends', 'recent-names'], ['unsynced']];

  function after(damage: PowerDamage[], seed: number, paths: string[], aimed?: TargetLoss[]) {
    const system = new FileSystem();
    for (const path of paths) {
      const file = system.putFile(path, new Uint8Array(1024), 0);
      for (const at of [1, 2, 3])
        file.change({ number: system.nextNumber(), offset: 512 * at, bytes: new Uint8Array(512).fill(at) });
    }
    create(system);
    const lost = system.losePower(damage, new Random(seed), 0, aimed).each.map(lossToRepeat);
    return { lost, files: system.files().map(([path, { current }]) => [path, [...current.read(0, 2048)].join('')]) };
  }

  it('at what its seed lost leaves the same files', () => {
    for (const damage of DAMAGES) {
      for (let seed = 0; seed < 20; seed++) {
        const drawn = after(damage, seed, ['/wal-1', '/wal-2']);
        expect(after(damage, seed, ['/wal-1', '/wal-2'], drawn.lost)).toEqual(drawn);
      }
    }
  });

  it('finds its cut among hundreds of writes', () => {
    // The offset counts first. No cut is possible at an odd one.
    for (const [aim, bytes] of [
      [{ bytes: 4 }, 4],
      [{ bytes: 388, from: 7 }, 388],
      [{ bytes: 20, from: 4 }, 1196],
    ] as const) {
      const system = new FileSystem();
      const file = system.putFile('/wal', new Uint8Array(), 0);
      for (let writes = 0; writes < 300; writes++) file.append(system.nextNumber(), new Uint8Array(4));
      expect(system.losePower([], new Random(1), 0, [{ path: '/wal', ...aim }]).bytes).toBe(bytes);
    }
  });

  it('loses as much beside a new file, and of a file with another number', () => {
    for (let seed = 0; seed < 20; seed++) {
      const { lost } = after(['names'], seed, ['/wal-1']);
      expect(after(['names'], seed + 1, ['/debug.log', '/wal-2'], lost).lost).toEqual(
        lost.map((loss) => ({ ...loss, path: loss.path.replace('1', '2') })),
      );
    }
  });
});

it('lost bytes are told by their file and their place', () => {
  const overwrite = (system: FileSystem) => {
    const file = system.putFile('/wal', new Uint8Array(2048), 0);
    file.change({ number: system.nextNumber(), offset: 512, bytes: new Uint8Array(1024).fill(1) });
    return file;
  };
  expect(told([], 1, overwrite)).toEqual([
    'the unsynced bytes 512 to 1,535 of wal (ext4, XFS and btrfs could lose them)',
  ]);
  expect(told(['sectors'], 1, overwrite)).toContain(
    "the unsynced bytes 512 to 1,023 of wal, although later bytes or the file's new size survived (ext4 could lose them)",
  );
  const append = (system: FileSystem) => system.putFile('/wal', new Uint8Array(), 0).append(9, Uint8Array.of(1, 1));
  expect(told(['appends'], 1, append)).toContain(
    'the unsynced bytes 1 to 1 of wal (POSIX allows that; ext4 and XFS give stronger guarantees)',
  );
  const replace = (system: FileSystem) => {
    overwrite(system).replacedAt = system.nextNumber();
  };
  expect(told([], 1, replace)).toEqual([expect.stringContaining('(XFS could lose them)')]);
});
