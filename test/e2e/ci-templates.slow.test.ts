import { cpSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { GitHub, GitLab, type Pipeline } from '../support/ci-services.js';
import { lacksSupervisor } from '../support/native.js';
import { StoreProject } from '../support/nights.js';
import { temporaryFolder } from '../support/program.js';

const HUNT = 'store --runs 1 --without bit-flip,stall --jobs 1';
const [GOOD, BUGGY, BROKEN] = ['cc store.c -o store', 'cc -DUNSYNCED store.c -o store', 'cc missing.c'];

const ended = (isGreen: boolean, text: RegExp) => ({ isGreen, log: expect.stringMatching(text) });
const bugsOf = ({ published }: Pipeline): string[] => readdirSync(join(published, 'bugs'));

describe.skipIf(await lacksSupervisor())('the template', () => {
  it.each([
    ['GitHub', GitHub],
    ['GitLab', GitLab],
  ] as const)(
    'for %s keeps a bug through a night whose build fails, and says when the folder is lost',
    async (_, Service) => {
      const { folder } = new StoreProject(temporaryFolder());
      const service = new Service(folder, HUNT);
      expect(await service.run({ event: 'request', build: BUGGY })).toMatchObject(ended(false, /was lost/));

      const ofBranch = await service.run({ event: 'by hand', branch: 'trial', build: GOOD });
      expect(ofBranch).toMatchObject(ended(true, /was lost.*Bugs: none/s));
      expect(service.cache).toBeUndefined();

      // The repository has a folder that is older than the bug.
      cpSync(join(ofBranch.published, 'bugs'), join(folder, 'bugs'), { recursive: true });
      const found = await service.run({ event: 'night', build: BUGGY });
      expect(found).toMatchObject(ended(false, /Bugs: 1 new/));
      expect(bugsOf(found)).toHaveLength(2);

      const { cache } = service;
      const broken = await service.run({ event: 'night', build: BROKEN });
      expect([broken.isGreen, service.cache, bugsOf(broken)]).toEqual([false, cache, bugsOf(found)]);

      const request = await service.run({ event: 'request', build: BUGGY });
      expect(request).toMatchObject(ended(false, /Bugs: 1 open/));
      expect(request.log).not.toContain('folder was lost');
    },
  );
});
