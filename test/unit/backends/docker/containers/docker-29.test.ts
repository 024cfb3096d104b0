import { expect, it } from 'vitest';
import { digestOfImage } from '../../../../../src/backends/docker/containers/image-digest.js';
import { openFileLimits } from '../../../../../src/backends/docker/containers/open-files.js';

const IMAGE = { Id: 'sha256:aa', RootFS: { Layers: ['sha256:1'] }, Config: { Cmd: ['db'] }, Descriptor: {} };

it("an image of containerd's store is known by its layers and its configuration, and not by its id", () => {
  const digest = digestOfImage(IMAGE);
  expect(digestOfImage({ ...IMAGE, Id: 'sha256:bb', Config: { User: '', Cmd: ['db'] } })).toBe(digest);
  expect(digestOfImage({ ...IMAGE, RootFS: { Layers: ['sha256:2'] } })).not.toBe(digest);
  expect(digestOfImage({ ...IMAGE, Config: { Cmd: ['db', '--fast'] } })).not.toBe(digest);
});

it('an image of the classic store keeps the digest that stored runs have', () => {
  expect(digestOfImage({ Id: 'sha256:aa', GraphDriver: { Name: 'overlay2' } })).toBe('aa');
});

it.each([
  ['1024 524288', [{ Name: 'nofile', Soft: 524_288, Hard: 524_288 }]],
  ['1024 1073741816', [{ Name: 'nofile', Soft: 1_048_576, Hard: 1_073_741_816 }]],
  ['20000 20000', []],
])("a server may open as many files as the engine's limits %s allow", async (limits, expected) => {
  const execute = async () => ({ exitCode: 0, output: `Max processes 9 9\nMax open files    ${limits}  files\n` });
  expect(await openFileLimits({ name: limits, execute }, 'sidecar')).toEqual(expected);
});
