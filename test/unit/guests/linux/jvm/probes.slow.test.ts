import { existsSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { guestPathInCache, javaCache } from '../../../../../src/guests/linux/jvm/cache.js';
import { PROBE_FILES } from '../../../../../src/guests/linux/places/java/probe-places.js';
import { loadGuest } from '../../../../../src/guests/load.js';
import { buildFolder, lacksSupervisor, lacksTool, outcomeOf } from '../../../../support/native.js';

describe.skipIf((await lacksSupervisor()) || lacksTool('javac'))('a JVM', () => {
  describe('that gets probes', () => {
    const folder = buildFolder();
    const jar = join(folder, 'app.jar');
    const run = async (script: string) =>
      outcomeOf(await loadGuest({ file: '/bin/sh', args: ['-c', `export CLASSPATH=$0; ${script}`, jar] }), 1);
    let usual: Awaited<ReturnType<typeof run>>;
    let cached: string;

    beforeAll(async () => {
      await execa('javac', ['-J-XX:TieredStopAtLevel=1', '-d', folder, 'test/guests/native/probed/Probed.java']);
      // By this file, the test finds its own entry of the cache.
      const mark = basename(folder);
      writeFileSync(join(folder, mark), '');
      await execa('jar', ['cf', jar, 'Probed.class', mark], { cwd: folder });
      usual = await run('java Probed');
      cached = readdirSync(javaCache())
        .map((name) => join(javaCache(), name))
        .find((entry) => existsSync(join(entry, '0')) && readFileSync(join(entry, '0')).includes(mark)) as string;
    });

    it('leaves the original jar to the commands after it', async () => {
      const { log } = await run('java Probed; cp $0 copy.jar; java -cp copy.jar Probed');
      expect(log).toEqual(['ran', 'ran', ...usual.log.slice(1)]);
    });

    it('can pass on only some of its options', async () => {
      expect((await run(`java Probed ${guestPathInCache(cached)}/${PROBE_FILES.jar}`)).log).toEqual(usual.log);
    });

    it('can write an archive of its classes, and name it at the next start', async () => {
      const script = 'java -XX:ArchiveClassesAtExit=own.jsa Probed >out && java -XX:SharedArchiveFile=own.jsa Probed';
      expect((await run(script)).log).toEqual(usual.log);
    });

    it('has the same events after its files in the cache were deleted, cut off or overwritten', async () => {
      rmSync(join(cached, PROBE_FILES.library));
      truncateSync(join(cached, '0'));
      const jar = join(cached, PROBE_FILES.jar);
      writeFileSync(jar, readFileSync(jar).fill(0));
      expect(await run('java Probed')).toEqual(usual);
    });

    it('runs without them if the cache cannot be written, and says so', async () => {
      rmSync(cached, { recursive: true });
      writeFileSync(cached, '');
      onTestFinished(() => rmSync(cached));
      const replayWarnings = [expect.stringContaining('started without probes')];
      expect(await run('java Probed')).toMatchObject({ log: usual.log, replayWarnings });
    });
  });
});
