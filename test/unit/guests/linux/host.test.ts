import { execa } from 'execa';
import { expect, it } from 'vitest';
import { pageKib, realTimeCounterCaveat } from '../../../../src/guests/linux/host.js';

it.each([
  ['arm64', '5.15.0-1051-aws', true],
  ['arm64', '6.10.14-linuxkit', true],
  ['arm64', '6.12-rc1', false],
  ['arm64', '7.0.1', false],
  ['x64', '5.15.0', false],
])('on %s with Linux %s, the counter is a limit: %s', (processor, kernel, isLimit) => {
  expect(realTimeCounterCaveat(processor, kernel) !== undefined).toBe(isLimit);
});

it.runIf(process.platform === 'linux')('pages have the size that the C library tells', async () => {
  expect(1024 * pageKib()).toBe(Number((await execa('getconf', ['PAGESIZE'])).stdout));
});
