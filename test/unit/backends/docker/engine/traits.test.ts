import { expect, it } from 'vitest';
import { parseEngineTraits } from '../../../../../src/backends/docker/engine/traits.js';

const DOCKER = { Os: 'linux', Arch: 'arm64', Components: [{ Name: 'Engine' }] };
const PODMAN = { Os: 'linux', Arch: 'amd64', Components: [{ Name: 'Podman Engine' }, { Name: 'Conmon' }] };

it('Docker and Podman each say in their own way that they are rootless', () => {
  expect(parseEngineTraits(DOCKER, { SecurityOptions: null, CgroupVersion: '1' })).toEqual({
    product: 'Docker',
    platform: 'linux/arm64',
    isRootless: false,
    canPause: true,
  });
  expect(parseEngineTraits(DOCKER, { SecurityOptions: ['name=rootless'] }).isRootless).toBe(true);
  expect(parseEngineTraits(PODMAN, { SecurityOptions: [], Rootless: true })).toMatchObject({
    product: 'Podman',
    isRootless: true,
  });
});

it('a rootless engine can pause only with cgroups v2', () => {
  const canPause = (info: object) => parseEngineTraits(PODMAN, { Rootless: true, ...info }).canPause;
  expect(canPause({ CgroupVersion: '2', CgroupDriver: 'systemd' })).toBe(true);
  expect(canPause({ CgroupVersion: '1', CgroupDriver: 'cgroupfs' })).toBe(false);
  expect(canPause({ CgroupVersion: '2', CgroupDriver: 'none' })).toBe(false);
});
