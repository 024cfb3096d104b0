import { expect, it } from 'vitest';
import { buildRelease } from '../../../src/backends/releases/build-release.js';
import { loadGuest } from '../../../src/guests/load.js';
import { lacksSupervisor, outcomeOf } from '../../support/native.js';
import { lacksCargo, lacksPackages } from '../../support/requirements.js';

const cannotRun = lacksPackages() || (await lacksCargo()) || (await lacksSupervisor());

it.skipIf(cannotRun)('aws-lc gives random bytes, which the seed decides', async () => {
  const file = await buildRelease({ folder: 'test/guests/rust/entropy', package: 'aws-lc-rs', release: '1.20.0' });
  const program = await loadGuest({ file, args: [] });
  const first = await outcomeOf(program, 1);
  expect(first).toMatchObject({
    log: [expect.stringMatching(/^[\da-f]{32}$/)],
    end: { exitCode: 0 },
    replayWarnings: [],
  });
  expect((await outcomeOf(program, 1)).log).toEqual(first.log);
  expect((await outcomeOf(program, 2)).log).not.toEqual(first.log);
});
