import { describe, expect, it } from 'vitest';
import { type PowerDamage, USUAL_DAMAGES } from '../../../../src/core/ports/faults.js';
import type { Files } from '../../../../src/core/ports/files.js';
import { loadScript } from '../../../../src/guests/javascript/load.js';
import { ScriptedGuests } from '../../../support/scripted-guests.js';
import { writeProgram } from '../../guests/javascript/run-script.js';

const FOLDER = '/assay/data';
const at = (name: string) => `${FOLDER}/${name}`;

function write(files: Files, name: string, text: string, offset = 0) {
  const file = files.open(at(name), { create: true });
  file.write(offset, Buffer.from(text));
  return file;
}

/** The files of the folder as a new process finds them: "a=old b=new". A zero byte is shown as a dot. */
async function contents(cluster: ScriptedGuests): Promise<string> {
  let found = '';
  await cluster.start(cluster.n1, ({ files }) => {
    const text = (name: string) =>
      Buffer.from(files.open(at(name)).read(0, 1e6))
        .toString()
        .replaceAll('\0', '.');
    found = files
      .list(FOLDER)
      .map((name) => `${name}=${text(name)}`)
      .join(' ');
    return undefined;
  });
  return found;
}

/** Every distinct state of the files, over many seeds, that a power failure after `act` leaves. */
async function outcomes(damage: readonly PowerDamage[], act: (files: Files) => void): Promise<string[]> {
  const found = new Set<string>();
  for (let seed = 1; seed <= 80; seed++) {
    const cluster = new ScriptedGuests(seed);
    await cluster.play(async () => {
      await cluster.start(cluster.n1, ({ files }) => void act(files));
      cluster.n1.losePower(damage);
      found.add(await contents(cluster));
    });
  }
  return [...found].sort();
}

function inProcess(act: (files: Files, cluster: ScriptedGuests) => void): Promise<string> {
  const cluster = new ScriptedGuests();
  return cluster.play(async () => {
    await cluster.start(cluster.n1, ({ files }) => void act(files, cluster));
    return contents(cluster);
  });
}

const ALL: readonly PowerDamage[] = ['reorder', 'sectors', 'names'];

it('a kill loses nothing: writes at offsets, gaps, truncation, renames', async () => {
  const found = await inProcess((files) => {
    write(files, 'a', 'hello').write(7, Buffer.from('!'));
    const shrunk = write(files, 'b', 'secret');
    shrunk.truncate(1);
    shrunk.truncate(3);
    const replaced = write(files, 'c', 'old');
    files.rename(at('b'), at('x/../c'));
    expect(Buffer.from(replaced.read(1, 9)).toString()).toBe('ld');
  });
  expect(found).toBe('a=hello..! c=s..');
});

it('calls fail as in POSIX', async () => {
  await inProcess((files, { n1 }) => {
    const file = write(files, 'file', 'x');
    files.makeFolder('/tmp/a');
    files.makeFolder('/tmp/a/b');
    const calls: [string, () => unknown][] = [
      ['ENOENT', () => files.open('/../etc/passwd')],
      ['EEXIST', () => files.open(at('file'), { create: true, exclusive: true })],
      ['ENOTDIR', () => files.list(at('file'))],
      ['ENOTEMPTY', () => files.removeFolder('/tmp/a')],
      ['EISDIR', () => files.remove('/tmp/a')],
      ['EISDIR', () => files.rename(at('file'), '/tmp/a')],
      ['EINVAL', () => files.rename('/tmp/a', '/tmp/a/b/c')],
      ['EFBIG', () => file.write(2 ** 44, Uint8Array.of(1))],
    ];
    for (const [code, call] of calls) expect(call).toThrow(code);
    Object.assign(n1.disk.faults, { full: 1, unreadable: 1 });
    expect(file.write(1, new Uint8Array(5000))).toBe(4095);
    expect(() => file.write(4096, Uint8Array.of(1))).toThrow('ENOSPC');
    expect(() => file.read(0, 1)).toThrow('EIO');
    Object.assign(n1.disk.faults, { full: 0, unreadable: 0 });
  });
});

it('a kill can fall between any two steps of one turn', async () => {
  const found: string[] = [];
  for (let steps = 1; steps <= 6; steps++) {
    const cluster = new ScriptedGuests();
    let left = steps;
    cluster.onDiskStep = () => {
      if (--left === 0) cluster.clock.setTimer(1, () => cluster.n1.kill());
    };
    await cluster.play(async () => {
      await cluster.start(cluster.n1, ({ files }) => {
        write(files, 'a', 'term');
        write(files, 'a', 'vo', 3).sync();
        files.rename(at('a'), at('b'));
        files.remove(at('b'));
        return undefined;
      });
      found.push(await contents(cluster));
    });
  }
  expect(found).toEqual(['a=', 'a=term', 'a=tervo', 'a=tervo', 'b=tervo', '']);
});

describe('a power failure', () => {
  const appends = (files: Files) => {
    write(files, 'a', 'S').sync();
    files.open(FOLDER).sync();
    write(files, 'a', 'ab', 1);
    write(files, 'a', 'c', 3);
  };

  const shapes = (found: string[], size: number) =>
    found.map((text) => text.replace(new RegExp(`(.)\\1{${size - 1}}`, 'g'), '$1'));

  it('keeps appends in order, and cuts one only where a block ends', async () => {
    expect(await outcomes([], appends)).toEqual(['a=S', 'a=Sab', 'a=Sabc']);
    const found = await outcomes(['sectors'], (files) => write(files, 'a', 'x'.repeat(8192)));
    expect(shapes(found, 4096)).toEqual(['a=', 'a=x', 'a=xx']);
  });

  it('with `reorder` may keep the size of an append without its bytes', async () => {
    expect(await outcomes(['reorder'], appends)).toContain('a=S...');
  });

  it('with `appends` cuts one at any byte, and may leave zeros', async () => {
    expect(await outcomes(['appends'], appends)).toEqual(['a=S', 'a=Sa', 'a=Sab', 'a=Sabc']);
    expect(await outcomes(['appends', 'reorder'], appends)).toContain('a=S..c');
  });

  it('leaves a sector as it was at one moment', async () => {
    const found = await outcomes(USUAL_DAMAGES, (files) => {
      write(files, 'a', 'ooo').sync();
      for (const [offset, text] of ['A', 'B', 'C'].entries()) write(files, 'a', text, offset);
    });
    expect(found).toEqual(['a=ABC', 'a=ABo', 'a=Aoo', 'a=ooo']);
  });

  it('never mixes what a file held before and after a truncation', async () => {
    const found = await outcomes(USUAL_DAMAGES, (files) => {
      const file = write(files, 'a', 'old');
      file.sync();
      file.truncate(0);
      write(files, 'a', 'new');
      write(files, 'a', 'N');
    });
    expect(found).toEqual(['a=', 'a=...', 'a=New', 'a=new', 'a=old']);
  });

  it('can lose what lies outside the range of a sync', async () => {
    const found = await outcomes([], (files) => {
      write(files, 'a', 'o'.repeat(8192)).sync();
      write(files, 'a', 'x'.repeat(4096));
      write(files, 'a', 'y'.repeat(4096), 4096).sync({ dataOnly: true, range: { offset: 4096, length: 4096 } });
    });
    expect(shapes(found, 4096)).toEqual(['a=oy', 'a=xy']);
  });

  it.each([
    ['fdatasync of an overwrite', 0, true, ['a=1 log=x', 'b=1 log=x']],
    ['fsync of an overwrite', 0, false, ['b=1 log=x']],
    ['fdatasync of an append', 1, true, ['b=1 log=ox']],
  ])('undoes a rename only if the %s has not committed the journal', async (_, offset, dataOnly, expected) => {
    const found = await outcomes(['recent-names'], (files) => {
      write(files, 'a', '1').sync();
      write(files, 'log', 'o').sync();
      // This takes a tick of the clock, so that the next write changes the file's time.
      for (let count = 0; count < 4; count++) files.open(FOLDER).sync();
      files.rename(at('a'), at('b'));
      write(files, 'log', 'x', offset).sync({ dataOnly });
    });
    expect(found).toEqual(expected);
  });

  it('with `reorder` keeps a later overwrite without an earlier one', async () => {
    const found = await outcomes(['reorder'], (files) => {
      write(files, 'a', 'o'.repeat(8192)).sync();
      write(files, 'a', 'x'.repeat(4096));
      write(files, 'a', 'y'.repeat(4096), 4096);
    });
    expect(shapes(found, 4096)).toEqual(['a=oo', 'a=oy', 'a=xo', 'a=xy']);
  });

  it('with `sectors` keeps any sectors of an overwrite', async () => {
    const found = await outcomes(['sectors'], (files) => {
      write(files, 'a', '\0'.repeat(1024)).sync();
      write(files, 'a', 'x'.repeat(1024));
    });
    expect(shapes(found, 512)).toEqual(['a=..', 'a=.x', 'a=x.', 'a=xx']);
  });

  it('with `names` undoes a rename until the folder is synced', async () => {
    const replace = (files: Files) => {
      write(files, 'a', 'old').sync();
      files.open(FOLDER).sync();
      write(files, 'new', 'new').sync();
      files.rename(at('new'), at('a'));
    };
    expect(await outcomes([], replace)).toEqual(['a=new']);
    expect(await outcomes(ALL, replace)).toEqual(['a=new', 'a=old', 'a=old new=new']);
    const carefully = (files: Files) => {
      replace(files);
      files.open(FOLDER).sync();
    };
    expect(await outcomes(ALL, carefully)).toEqual(['a=new']);
  });

  it('with `recent-names` undoes only the changes that no sync has followed', async () => {
    const create = (files: Files) => write(files, 'a', 'old').sync();
    expect(await outcomes(['names'], create)).toEqual(['', 'a=old']);
    expect(await outcomes(['recent-names'], create)).toEqual(['a=old']);
    const replace = (files: Files) => {
      create(files);
      write(files, 'new', 'new').sync();
      files.rename(at('new'), at('a'));
    };
    expect(await outcomes(['recent-names'], replace)).toEqual(['a=new', 'a=old new=new']);
    const goOn = (files: Files) => {
      replace(files);
      write(files, 'log', 'x').sync();
    };
    expect(await outcomes(['recent-names'], goOn)).toEqual(['a=new log=x']);
  });

  it('spares what a script wrote with `flush`', async () => {
    const main = `for (const flush of [true, false]) require('fs').writeFileSync('${FOLDER}/' + flush, 'x', { flush });`;
    const script = await loadScript(writeProgram({ 'main.js': main }));
    const cluster = new ScriptedGuests();
    await cluster.play(async () => {
      await cluster.start(cluster.n1, script);
      cluster.n1.losePower(['unsynced']);
      expect(await contents(cluster)).toBe('false= true=x');
    });
  });

  it('loses what a process was still syncing in the background when it was killed', async () => {
    const cluster = new ScriptedGuests();
    cluster.n1.disk.faults.slowUs = 200_000;
    await cluster.play(async () => {
      await cluster.start(cluster.n1, ({ files }) => void write(files, 'a', 'x').syncInBackground(() => {}));
      cluster.n1.kill();
      await cluster.wait(1000);
      cluster.n1.losePower(['unsynced']);
      expect(await contents(cluster)).toBe('a=');
    });
  });

  it('spares what a sync in the background covered, and nothing later', async () => {
    const found = await outcomes([], (files) => {
      write(files, 'a', 'x').syncInBackground(() => {});
      write(files, 'a', 'y', 1);
    });
    expect(found).toEqual(['a=x', 'a=xy']);
  });
});

it('a flipped bit is in a checksummed file until it is restored', async () => {
  const cluster = new ScriptedGuests();
  await cluster.play(async () => {
    await cluster.start(cluster.n1, ({ files }) => {
      for (const name of ['1.wal', 'z']) write(files, name, 'A').sync();
      return undefined;
    });
    const flipped = cluster.n1.flipBit();
    expect(await contents(cluster)).toMatch(/^1.wal=[^A] z=A$/);
    flipped?.restore();
    expect(await contents(cluster)).toBe('1.wal=A z=A');
  });
});
