import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { labelsOf, thisProcessAsOwner } from '../../../../../src/backends/docker/containers/labels.js';
import {
  cleanUpLeftovers,
  type Removal,
  removeLeftovers,
  removeRun,
} from '../../../../../src/backends/docker/containers/leftovers.js';
import type { Engine } from '../../../../../src/backends/docker/engine/engine.js';
import { PACKAGE_ROOT, temporaryFolder } from '../../../../support/program.js';

/** An engine with a network of a dead harness in each of the scopes `a` and `b`, and one without a scope. */
function engineWithLeftovers(): Engine {
  const networks = ['a', 'b', ''].map((scope) => {
    vi.stubEnv('ASSAY_SCOPE', scope);
    const Labels = labelsOf('assay-1', { ...thisProcessAsOwner(), pidStart: 'another boot/1' }, new Date(0));
    return { Name: scope || 'none', Labels };
  });
  const docker = {
    listContainers: () => [],
    listVolumes: () => ({}),
    listNetworks: () => networks,
    getNetwork: () => ({ remove() {} }),
  };
  return engineOf(docker);
}

function engineOf(docker: object): Engine {
  return { mustAnswer() {}, ask: (_: string, request: (given: unknown) => unknown) => request(docker) } as Engine;
}

describe('the leftovers of dead runs', () => {
  it.each([
    { scope: 'a', byRun: ['a'], byClean: ['a'] },
    { scope: undefined, byRun: ['none'], byClean: ['a', 'b', 'none'] },
  ])('in the scope $scope: a run removes $byRun, and `assay clean` $byClean', async ({ scope, byRun, byClean }) => {
    const engine = engineWithLeftovers();
    vi.stubEnv('ASSAY_SCOPE', scope);
    expect((await removeLeftovers(engine)).removed).toEqual(byRun);
    expect((await cleanUpLeftovers(engine)).removed).toEqual(byClean);
  });
});

describe('a network or volume that the engine refuses to remove', () => {
  /** Removes the container, network and volume of a dead harness. The engine always refuses one of them. */
  async function removeAllBut(
    kind: string,
    reason: string,
    removal: (engine: Engine) => Promise<Removal>,
    Containers = {},
  ) {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const Labels = labelsOf('assay-1', { ...thisProcessAsOwner(), pidStart: 'another boot/1' }, new Date(0));
    let refusals = 0;
    const get = (own: string) => () => ({
      inspect: async () => ({ Containers }),
      async remove() {
        if (own !== kind) return;
        refusals++;
        throw new Error(reason);
      },
    });
    const ended = removal(
      engineOf({
        listContainers: () => [{ Names: ['/c'], Labels }],
        listNetworks: () => [{ Name: 'n', Labels }],
        listVolumes: () => ({ Volumes: [{ Name: 'v', Labels }] }),
        getContainer: get('container'),
        getNetwork: get('network'),
        getVolume: get('volume'),
      }),
    );
    await vi.runAllTimersAsync();
    const { removed, refusals: messages } = await ended;
    return { removed, messages, refusals };
  }
  const ofRun = (engine: Engine) => removeRun(engine, 'assay-1');

  it.each([
    { kind: 'network', removal: removeLeftovers, removed: ['c', 'v'] },
    { kind: 'volume', removal: removeLeftovers, removed: ['c', 'n'] },
    { kind: 'network', removal: ofRun, removed: ['c', 'v'] },
    { kind: 'volume', removal: ofRun, removed: ['c', 'n'] },
  ])('is named, and is no error: a $kind in $removal.name', async ({ kind, removal, removed }) => {
    const messages = [expect.stringMatching(`^The ${kind} ${kind[0]} was not removed. it is busy. Stop whatever`)];
    expect(await removeAllBut(kind, 'it is busy', removal)).toMatchObject({ removed, messages });
  });

  it('is given up after two tries if the engine counts endpoints but lists none', async () => {
    const messages = [expect.stringContaining('Restart the engine')];
    expect(await removeAllBut('network', 'n has active endpoints', ofRun)).toMatchObject({ messages, refusals: 2 });
  });

  it('is tried for longer if it still has a container', async () => {
    const { messages, refusals } = await removeAllBut('network', 'n has active endpoints', ofRun, { theirs: {} });
    expect(messages).toEqual([expect.stringContaining('Stop whatever uses the network')]);
    expect(refusals).toBeGreaterThan(50);
  });
});

describe('the removal of a run from an engine that others use', () => {
  /** Removes a run of one container, while the engine refuses one request for this long. */
  async function removeDespite(request: 'list' | 'remove', statusCode: number, message: string, forMs: number) {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const untilMs = performance.now() + forMs;
    const answer = (to: typeof request, result: unknown) => async () => {
      if (to === request && performance.now() < untilMs) throw Object.assign(new Error(message), { statusCode });
      return result;
    };
    const engine = engineOf({
      listContainers: answer('list', [{ Id: 'c', Names: ['/n1'], Labels: {} }]),
      listVolumes: () => ({}),
      listNetworks: () => [],
      getContainer: () => ({ remove: answer('remove', undefined) }),
    });
    const ended = removeRun(engine, 'assay-1').then(
      ({ removed }) => removed,
      (error: Error) => error.message,
    );
    await vi.runAllTimersAsync();
    return await ended;
  }

  it.each([
    ['list', 500, 'no such container', 1000],
    ['remove', 500, 'device or resource busy', 8000],
    ['remove', 409, 'removal of container c is already in progress', 40_000],
    ['remove', 404, 'no such container', Infinity],
  ] as const)('succeeds although "%s" gets %i, %s, for %d ms', async (request, status, message, forMs) => {
    expect(await removeDespite(request, status, message, forMs)).toEqual(['n1']);
  });

  it("ends with the engine's error if that stays", async () => {
    expect(await removeDespite('remove', 500, 'device or resource busy', 20_000)).toBe('device or resource busy');
  });

  it('at the exit of the harness outlasts a list that fails', async () => {
    const containers = ['{"message":"no such container"}', '[{"Id":"c"}]'];
    const removed: string[] = [];
    const engine = createServer(({ method, url = '' }, reply) => {
      if (method === 'DELETE') removed.push(url);
      reply.end((url.startsWith('/containers/json') && containers.shift()) || '[]');
    });
    onTestFinished(() => void engine.close());
    const socketPath = join(temporaryFolder(), 'socket');
    await once(engine.listen(socketPath), 'listening');
    const program = join(PACKAGE_ROOT, 'docker/remove-run.mjs');
    await execa(process.execPath, [program, 'assay.run=assay-1'], { input: JSON.stringify({ socketPath }) });
    expect(removed).toEqual(['/containers/c?force=true&v=true']);
  });
});
