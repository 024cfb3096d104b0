import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Heartbeat } from '../../../../src/cli/output/heartbeat.js';
import { showingProgress, withProgressIfSlow } from '../../../../src/cli/output/with-progress.js';
import type { Session } from '../../../../src/cli/session.js';
import { announcingBuild } from '../../../../src/core/modules/builds.js';

const newSession = () => ({ hasNoted: true, progressWrittenMs: 0, beforeInterruptNote() {} }) as unknown as Session;

beforeEach(() => void vi.stubEnv('CI', 'true'));
afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

it.each([
  [showingProgress, ['0\n', '10\n', '20\n']],
  [withProgressIfSlow, ['10\n', '20\n']],
])('a log gets one line in ten seconds, also across the steps of a command (%#)', async (first, expected) => {
  const session = newSession();
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  let seconds = 0;
  vi.spyOn(Date, 'now').mockImplementation(() => 1e9 + 1000 * seconds);
  for (const showing of [first, showingProgress]) {
    await showing(session, 'starting', async (view) => {
      for (const end = seconds + 14; seconds < end; seconds++) view.show(String(seconds));
    });
  }
  expect(write.mock.calls.flat()).toEqual(expected);
});

it('the repeated line names a build for as long as that lasts', async () => {
  const replace = vi.spyOn(Heartbeat.prototype, 'replace');
  const shows = (line: string) => vi.waitFor(() => expect(replace).toHaveBeenLastCalledWith(line), 10_000);
  await showingProgress(newSession(), 'starting', async () => {
    await announcingBuild('building an image', () => shows('building an image'));
    await shows('starting');
  });
});
