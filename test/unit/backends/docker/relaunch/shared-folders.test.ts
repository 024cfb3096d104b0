import { expect, it } from 'vitest';
import { explainMountError } from '../../../../../src/backends/docker/relaunch/shared-folders.js';

it.each([
  'Mounts denied: \nThe path /opt/my tools is not shared from the host and is not known to Docker.',
  'invalid mount config for type "bind": bind source path does not exist: /opt/my tools ',
  'container create: statfs /opt/my tools: no such file or directory',
])('the folder is named if the engine says: %s', (message) => {
  expect(explainMountError(new Error(message))).toMatchObject({
    message: expect.stringContaining('does not share /opt/my tools with'),
    wayOut: expect.stringContaining('colima start --mount'),
  });
});

it('other errors stay as they are', () => {
  const error = new Error('no space left on device');
  expect(explainMountError(error)).toBe(error);
});
