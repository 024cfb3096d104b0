import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { GitHub, GitLab, type Pipeline } from '../support/ci-services.js';
import { lacksSupervisor } from '../support/native.js';
import { StoreProject } from '../support/nights.js';
import { temporaryFolder } from '../support/program.js';

const HUNT = 'store --without bit-flip,stall --jobs 1';
const [BUILD, BROKEN] = ['cc -g store.c -o store', 'cc missing.c'];
const SYNC = 'if (fsync(journal)) stop();';

const ended = (failed: readonly string[], text: RegExp) => ({ failed, log: expect.stringMatching(text) });
const bugsOf = ({ published }: Pipeline): string[] => readdirSync(join(published, 'bugs')).sort();
const nightsOf = ({ published }: Pipeline): unknown[] =>
  JSON.parse(readFileSync(join(published, 'bugs/nights.json'), 'utf8')).nights;

describe.skipIf(await lacksSupervisor())('the template', () => {
  it.each([
    ['GitHub', GitHub],
    ['GitLab', GitLab],
  ] as const)(
    'for %s leads from an empty repository through three nights, and blames a pull request only for its own bug',
    async (_, Service) => {
      const project = new StoreProject(temporaryFolder());
      const service = new Service(project.folder, HUNT);
      const commit = (before: string, after: string): void => {
        project.write('store.c', project.read('store.c').replace(before, after));
        project.commit();
      };
      project.commit();

      const ofBranch = await service.run({ event: 'by hand', branch: 'trial', build: BUILD });
      expect(ofBranch).toMatchObject(ended([], /was lost.*Bugs: none/s));
      expect(service.cache).toBeUndefined();

      // Without a folder the replays fail, but the hunt does not need one.
      commit(SYNC, 'if (journal < 0) stop();');
      const guilty = await service.run({ event: 'request', build: BUILD });
      expect(guilty).toMatchObject(
        ended(['replay', 'change'], /was lost.*under faults: store\..*may have brought a bug/s),
      );

      // That bug is merged, and no night has seen it yet.
      commit('perror("journal")', 'perror("the journal")');
      const innocent = await service.run({ event: 'request', build: BUILD });
      expect(innocent).toMatchObject(
        ended(['replay'], /Bugs: 1 new.*touches 1 function, of which 0 ran.*base commit also has \w+-/s),
      );

      // The repository has a folder that is older than the bug.
      cpSync(join(ofBranch.published, 'bugs'), join(project.folder, 'bugs'), { recursive: true });
      const found = await service.run({ event: 'night', build: BUILD });
      expect(found).toMatchObject(ended(['verdict'], /Bugs: 1 new/));
      expect(bugsOf(found)).toEqual([expect.stringMatching(/^lost-write-/), 'memory.json', 'nights.json']);

      const saved = service.cache;
      const broken = await service.run({ event: 'night', build: BROKEN });
      expect([broken.isGreen, service.cache, bugsOf(broken)]).toEqual([false, saved, bugsOf(found)]);

      const third = await service.run({ event: 'night', build: BUILD });
      expect(third).toMatchObject(ended(['verdict'], /Bugs: 1 open/));
      expect(nightsOf(third)).toHaveLength(nightsOf(found).length + 1);

      // The third run avoids the known bug. Without it, no run could show another.
      const { cache } = service;
      const request = await service.run({ event: 'request', build: BUILD, runs: 3 });
      const [name] = bugsOf(found);
      expect(request).toMatchObject(ended(['replay'], new RegExp(`open, known on the main branch: ${name}`)));
      expect(request.log).not.toContain('folder was lost');
      expect(service.cache).toBe(cache);
    },
  );
});
