import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { nodeVersionError, REQUIRED_NODE } from '../../../src/cli/required-node.js';

it.each(['20.15.0', '20.20.2', '22.2.0', '22.22.0', '23.0.0', '24.0.0', '26.1.0'])('Node %s is accepted', (version) => {
  expect(nodeVersionError(version)).toBeUndefined();
});

it.each(['18.20.4', '20.14.0', '21.7.3', '22.0.0', '22.1.0'])('Node %s is rejected with advice', (version) => {
  expect(nodeVersionError(version)).toMatchObject({
    message: expect.stringContaining(version),
    wayOut: expect.stringMatching(/22\.2 or later.*20\.15 or later/),
  });
});

it('package.json requires the same versions as the program', () => {
  const read = (file: string) => JSON.parse(readFileSync(file, 'utf8'));
  expect(read('package.json').engines.node).toBe(REQUIRED_NODE);
  expect(read('package-lock.json').packages[''].engines.node).toBe(REQUIRED_NODE);
});
