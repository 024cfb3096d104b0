import { expect } from 'vitest';
import { copyOf, folderWith } from '../support/plugin-folder.js';
import { assay } from '../support/program.js';

/** A Raft named `redis` whose node n2 runs `code` in each step after the first second. */
export function faultyRaft(code: string): string {
  const node = `{ kind: 'hosted', create(context) {
    const protocol = own.node.create(context);
    const step = protocol.step.bind(protocol);
    protocol.step = (input, nowUs) => {
      if (context.id === 'n2' && nowUs > 1e6) { ${code} }
      return step(input, nowUs);
    };
    return protocol;
  } }`;
  return folderWith({ 'systems/mine.mjs': copyOf('src/systems/raft', `name: 'redis', node: ${node}`, true) });
}

export const SHORT = ['--nodes', '3', '--time-limit', '2', '--rate', '20', '--nemesis', 'none', '--seed', '1'];
export const REJECTS = "void (async () => { await null; throw new Error('boom'); })();";

export async function expectCrash(code: string): Promise<void> {
  const { exitCode, stdout, stderr } = await assay(faultyRaft(code), ['run', 'redis', ...SHORT]);
  expect(stdout).toMatch(/INVALID {2}n2 panicked at 1\.\d+ s: boom\.[\s\S]*at .*mine\.mjs:\d+/);
  expect(stderr).toContain('Your system "redis" (systems/mine.mjs) replaces the built-in one');
  expect(exitCode).toBe(1);
}
