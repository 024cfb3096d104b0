import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { FAILOVER_SCRIPT } from '../../../src/systems/redis/watchdog.js';
import redis from '../../../src/systems/redis.js';

/** The helpers that run beside the server of n2. */
function helpers(given: Readonly<Record<string, string>>): string[] {
  if (redis.node.kind !== 'container') throw new Error('Redis runs in containers');
  const options = redis.options.parse(given);
  return Object.keys(redis.node.command({ id: 'n2', nodes: ['n1', 'n2', 'n3'], options }).beside ?? {});
}

describe('the options of Redis', () => {
  it('start the helper of the chosen failover, and none with --sentinel false', () => {
    expect(helpers({})).toEqual(['sentinel']);
    expect(helpers({ failover: 'watchdog' })).toEqual(['watchdog']);
    expect(helpers({ failover: 'none' })).toEqual([]);
    expect(helpers({ sentinel: 'false' })).toEqual([]);
  });
});

/**
 * What the watchdog of n2 first tells its server to do, within some rounds. Its `sleep` and its time limits take no time.
 *
 * @param roles what each reachable node answers to ROLE
 */
async function firstCommand(roles: Readonly<Record<string, string>>): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'assay-watchdog-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  for (const [node, role] of Object.entries(roles)) writeFileSync(join(folder, node), role);
  const programs = {
    'redis-cli': `if [ "$1" = -h ]; then cat "${folder}/$2"; else echo "$*"; fi`,
    timeout: 'shift; exec "$@"',
    sleep: `echo round >> "${folder}/rounds"; [ $(wc -l < "${folder}/rounds") -lt 5 ]`,
  };
  for (const [name, text] of Object.entries(programs)) {
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  }
  const env = { PATH: `${folder}:${process.env.PATH}` };
  const { stdout } = await promisify(execFile)('sh', ['-c', FAILOVER_SCRIPT, 'watchdog', 'n2', 'n1', 'n2', 'n3'], {
    env,
  });
  return stdout.split('\n')[0] || 'nothing';
}

describe('the watchdog of a Redis', () => {
  const follows = (master: string) => `slave\n${master}\n6379\nconnected\n0\n`;
  const master = 'master\n0\n';

  it.each([
    ['promotes its node if it reaches no master', { n2: follows('n1'), n3: follows('n1') }, 'replicaof no one'],
    ['leaves a replica of the reachable master alone', { n1: master, n2: follows('n1') }, 'nothing'],
    ['lets its master follow a master that comes before it', { n1: master, n2: master }, 'replicaof n1 6379'],
    ['leaves a master alone that comes before the others', { n2: master, n3: master }, 'nothing'],
    ['lets its replica follow the new master', { n2: follows('n1'), n3: master }, 'replicaof n3 6379'],
  ])('%s', async (_, roles, command) => {
    expect(await firstCommand(roles)).toBe(command);
  });
});
