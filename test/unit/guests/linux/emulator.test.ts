import { expect, it } from 'vitest';
import { type EmulatorSigns, refuseEmulator } from '../../../../src/guests/linux/emulator.js';
import { describeProcessor } from '../../../../src/guests/linux/load.js';

const LINUX: EmulatorSigns = {
  platform: 'linux',
  arch: 'x64',
  processor: 'EPYC',
  executable: '/bin/node',
  kernel: 'x86_64',
};
const MAC: EmulatorSigns = { platform: 'darwin', arch: 'arm64', processor: 'Apple M2', executable: '', kernel: '' };

it.each<[EmulatorSigns, string, string]>([
  [{ ...LINUX, executable: '/usr/bin/qemu-x86_64', kernel: '' }, 'qemu-user', '--platform linux/arm64'],
  [{ ...LINUX, arch: 'arm64', executable: '/usr/bin/qemu-aarch64-static' }, 'qemu-user', '--platform linux/amd64'],
  [{ ...LINUX, processor: 'VirtualApple @ 2.50GHz', kernel: '' }, 'Rosetta', '--platform linux/arm64'],
  [{ ...LINUX, executable: '/run/rosetta/rosetta', kernel: 'aarch64' }, 'Rosetta', '--platform linux/arm64'],
  [{ ...LINUX, kernel: 'aarch64' }, 'an emulator', '--platform linux/arm64'],
  [{ ...MAC, arch: 'x64' }, 'Rosetta', 'arch -arm64'],
])('an emulated Node is refused (%#)', (signs, emulator, command) => {
  expect(() => refuseEmulator(signs)).toThrow(
    expect.objectContaining({ message: expect.stringContaining(emulator), wayOut: expect.stringContaining(command) }),
  );
});

it.each<EmulatorSigns>([
  LINUX,
  MAC,
  { ...MAC, arch: 'x64', processor: 'Intel(R) Core(TM) i7' },
  { ...LINUX, arch: 'arm64', kernel: 'aarch64' },
  { ...LINUX, processor: 'QEMU Virtual CPU version 2.5+', kernel: '' },
])('a real or virtual machine is accepted (%#)', (signs) => {
  expect(() => refuseEmulator(signs)).not.toThrow();
});

it('processors of Arm are told apart by model and features', () => {
  const described = (part: string, features: string) =>
    describeProcessor(`processor\t: 0\nFeatures\t: ${features}\nCPU implementer\t: 0x41\nCPU part\t: ${part}\n`);
  expect(described('0xd0c', 'fp asimd')).toMatch(/^Arm 0x41 0xd0c, features \w{12}$/);
  expect(described('0xd0c', 'fp asimd')).not.toBe(described('0xd0c', 'fp asimd sve'));
});
