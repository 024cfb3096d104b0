import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { executeRun, loadCatalogue, runOptions } from 'assay';
import { expect, it } from 'vitest';
import { architectureNamed } from '../../../src/backends/architecture.js';
import { adviceOnBuilding, whyWrongPlatform } from '../../../src/backends/wrong-platform.js';
import { temporaryFolder } from '../../support/program.js';

const [X64, ARM64] = ['x86_64', 'aarch64'].map(architectureNamed);
const elf = (machine: string) => `7f454c46020101${'00'.repeat(9)}0300${machine}00`;

it.each([
  [elf('3e'), undefined, 'is built for x64'],
  [elf('b7'), 'is built for Arm (arm64)', undefined],
  [elf('28'), 'is built for Arm with 32 bits', 'is built for Arm with 32 bits'],
  ['cffaedfe0c000001', 'is built for macOS', 'is built for macOS'],
  ['4d5a9000', 'is built for Windows', 'is built for Windows'],
  ['00', 'is not a Linux program', 'is not a Linux program'],
  ['2321', undefined, undefined],
])('a file that begins with %s is judged for each architecture', (head, onX64, onArm64) => {
  const file = join(temporaryFolder(), 'program');
  writeFileSync(file, head, 'hex');
  expect([whyWrongPlatform(file, X64), whyWrongPlatform(file, ARM64)]).toEqual([onX64, onArm64]);
});

it("the way out names the architecture in each compiler's words", () => {
  expect(adviceOnBuilding(X64)).toMatch(/GOARCH=amd64 .*--target x86_64-unknown-linux-gnu.*x86_64-linux-gnu-gcc/);
  expect(adviceOnBuilding(ARM64)).toMatch(/GOARCH=arm64 .*--target aarch64-unknown-linux-gnu.*aarch64-linux-gnu-gcc/);
});

it.runIf(process.platform === 'linux')('a child process for another system is named as the cause', async () => {
  const bin = join(temporaryFolder(), 'program');
  writeFileSync(bin, 'cffaedfe0c000001', { encoding: 'hex', mode: 0o755 });
  const options = runOptions({
    system: 'maelstrom',
    backend: 'process',
    workload: 'echo',
    nodes: 1,
    systemOptions: { bin },
  });
  const environment = { catalogue: await loadCatalogue('.'), signal: new AbortController().signal, onProgress() {} };
  const { error } = await executeRun(options, environment);
  expect(error).toMatchObject({
    message: expect.stringContaining(`${bin} is built for macOS`),
    wayOut: adviceOnBuilding(),
  });
});
