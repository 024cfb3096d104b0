import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { assay } from '../support/program.js';
import { sharedAssay } from '../support/quick-assay.js';

const RUN = 'run raft --nodes 1 --time-limit 1s --nemesis none --seed 1';
const stored = sharedAssay(RUN.split(' '));

// In a process of its own, which can be killed if it spins.
it
  .skipIf(!existsSync('/proc/self'))
  .each([
    `${RUN} --results`,
    'hunt raft --runs 1 --results',
    'debug latest --at 0.5s --files',
    'debug latest --at 0.5s --pcap',
    'report latest --junit',
  ])('`%s` refuses a place in which no folder can be made', async (command) => {
  const { exitCode, stderr } = await assay((await stored()).folder, [...command.split(' '), '/proc/x/y']);
  expect([exitCode, stderr]).toEqual([254, expect.stringContaining('cannot write /proc/x/y')]);
});
