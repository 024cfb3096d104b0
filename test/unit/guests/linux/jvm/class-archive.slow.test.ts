import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { hostPathOf } from '../../../../../src/guests/linux/launch.js';
import { loadGuest } from '../../../../../src/guests/load.js';
import { buildFolder, lacksSupervisor, lacksTool, outcomeOf } from '../../../../support/native.js';
import { sized } from '../../../../support/nightly.js';

const ARCHIVE = '-XX:SharedArchiveFile=';

describe.skipIf((await lacksSupervisor()) || lacksTool('javac'))('a JVM', () => {
  describe('behind a start script', () => {
    const folder = buildFolder();
    const run = async (options: string) => {
      const script = `cd "$(dirname "$0")"; exec java -Xmx64m -Xlog:class+load::none ${options} Archived`;
      const outcome = await outcomeOf(
        await loadGuest({ file: '/bin/sh', args: ['-c', script, join(folder, 'all.jar')] }),
        1,
      );
      expect(outcome).toMatchObject({ end: { exitCode: 0 }, replayWarnings: [] });
      return { ...outcome, archive: outcome.log.find((line) => line.startsWith(ARCHIVE))?.slice(ARCHIVE.length) };
    };

    beforeAll(async () => {
      const filler = join(folder, 'Filler.java');
      writeFileSync(filler, Array.from({ length: 200 }, (_, at) => `interface Filler${at} {}`).join('\n'));
      const sources = [filler, 'test/guests/native/archived/Archived.java'];
      await execa('javac', ['-J-XX:TieredStopAtLevel=1', '-d', join(folder, 'classes'), ...sources]);
      await execa('jar', ['cf', 'all.jar', '-C', 'classes', '.'], { cwd: folder });
    });

    it('has the same events whether its archive is in the cache or is made anew', async () => {
      const cold = await run('-cp "*"');
      const file = hostPathOf({}, cold.archive as string);
      const bytes = readFileSync(file);
      expect(await run('-cp "*"')).toEqual(cold);
      rmSync(file);
      expect(await run('-cp "*"')).toEqual(cold);
      expect(readFileSync(file).equals(bytes)).toBe(true);
    });

    it.each<[string, (bytes: Buffer) => Buffer]>([
      ...sized<[string, () => Buffer][]>([], [['empty', () => Buffer.of()]]),
      ['overwritten after its header', (bytes) => bytes.fill(0xff, 2 ** 16)],
    ])('has the same events if the archive in the cache is %s', async (_, damage) => {
      const intact = await run('-cp all.jar');
      const file = hostPathOf({}, intact.archive as string);
      writeFileSync(file, damage(readFileSync(file)));
      expect(await run('-cp all.jar')).toEqual(intact);
    });

    it.each(['-cp all.jar', '-XX:+UseG1GC --add-opens java.base/java.io=ALL-UNNAMED -cp absent.jar:all.jar:classes'])(
      'takes its classes and those of the JDK from the archive, without a remark: %s',
      async (options) => {
        const { log } = await run(options);
        const shared = log.flatMap((line) => /^(\S+) source: shared objects file/.exec(line)?.[1] ?? []);
        expect(shared).toEqual(expect.arrayContaining(['Archived', 'java.lang.management.ManagementFactory']));
        expect(shared).toContainEqual(expect.stringContaining('Archived$$Lambda'));
        expect(log.filter((line) => !/^(-|order )| source: |^opened: /.test(line))).toEqual([]);
      },
    );

    it.each(['-Xshare:auto -cp all.jar', '-cp classes:all.jar'])('gets no archive with %s', async (options) => {
      const { archive, log } = await run(`-XX:TieredStopAtLevel=4 ${options}`);
      expect(archive).toBeUndefined();
      expect(log).toContain('-Xbatch');
      expect(log).not.toContain('-XX:TieredStopAtLevel=1');
    });
  });
});
