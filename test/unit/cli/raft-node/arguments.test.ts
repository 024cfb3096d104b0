import { describe, expect, it } from 'vitest';
import { readArguments, usage } from '../../../../src/cli/raft-node/arguments.js';

describe('the arguments of assay-raft-node', () => {
  it('are the options of `assay run raft`', () => {
    const words = '--mutant persist-nothing --election-timeout-ms 2s --pre-vote=false --trace --data-dir d'.split(' ');
    expect(readArguments(words)).toMatchObject({
      options: { mutant: 'persist-nothing', electionTimeoutMs: 2000, preVote: false, checkQuorum: true },
      trace: true,
      dataDir: 'd',
    });
    expect(usage()).toMatch(/--heartbeat-ms VALUE +time between .* \(default: 100\)/);
  });

  it('have durations in milliseconds unless they name a unit', () => {
    expect(readArguments(['--heartbeat-ms', '20']).options).toMatchObject({ heartbeatMs: 20 });
  });

  it.each([
    ['--mutant nothing', /^--mutant: .*persist-nothing/],
    ['--heartbeat-ms 1s', /^--heartbeat-ms: must be shorter/],
    ['--roaming true', /Unknown option '--roaming'/],
    ['--reads', /--reads/],
  ])('%s is refused by its name', (words, message) => {
    expect(() => readArguments(words.split(' '))).toThrow(message);
  });
});
