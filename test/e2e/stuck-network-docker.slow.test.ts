import { randomInt } from 'node:crypto';
import { execaSync } from 'execa';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { dockerBackend } from '../../src/backends/docker/backend.js';
import { imagesOf } from '../../src/backends/docker/containers/images.js';
import { labelsOf, thisProcessAsOwner } from '../../src/backends/docker/containers/labels.js';
import { removeRun } from '../../src/backends/docker/containers/leftovers.js';
import { createNetwork, GATEWAY_NAME } from '../../src/backends/docker/containers/network.js';
import { Engine, undefinedIfNotFound } from '../../src/backends/docker/engine/engine.js';
import type { System } from '../../src/core/contracts/system.js';
import { Random } from '../../src/core/kernel/random.js';
import raft from '../../src/systems/raft.js';
import { listOwn } from '../support/docker.js';
import { assay, temporaryFolder } from '../support/program.js';
import { lacksDocker } from '../support/requirements.js';

describe.skipIf(await lacksDocker())('a network that the engine refuses to remove', () => {
  const { signal } = new AbortController();
  const imageOf = async (engine: Engine) => (await imagesOf(engine, raft as System, () => {})).server.tag;
  const newRun = () => `assay-${crypto.randomUUID()}`;

  it('fails neither its own run nor the next, and `assay clean` names it', async () => {
    const engine = new Engine();
    const { docker } = engine;
    const dead = newRun();
    const Labels = labelsOf(dead, { ...thisProcessAsOwner(), pidStart: 'another boot/1' }, new Date(0));
    await docker.createNetwork({ Name: dead, Labels });
    const users = await docker.createContainer({
      Image: await imageOf(engine),
      Entrypoint: ['sleep', '900'],
      // No run owns it. If this test is killed, nothing else would remove it.
      HostConfig: { NetworkMode: dead, AutoRemove: true },
    });
    onTestFinished(async () => void (await undefinedIfNotFound(users.remove({ force: true }))));
    await users.start();
    const cleaning = assay(temporaryFolder(), ['clean']);

    const notes: string[] = [];
    const cluster = await dockerBackend.start({
      system: raft as System,
      systemOptions: raft.options.parse({}),
      nodes: ['n1'],
      kinds: ['kill'],
      random: new Random(1),
      onNote: (text) => notes.push(text),
      onProgress: () => {},
      signal,
    });
    const networks = (await listOwn(docker)).flatMap((each) => /^network (.+)/.exec(each)?.[1] ?? []);
    const own = networks.find((name) => name !== dead) as string;
    await docker.getNetwork(own).connect({ Container: users.id });
    await cluster[Symbol.asyncDispose]();
    const refusal = (name: string) => expect.stringContaining(`The network ${name} was not removed.`);
    expect(notes).toEqual([refusal(dead), refusal(own)]);
    expect(await cleaning).toMatchObject({ exitCode: 255, stderr: refusal(dead) });

    await users.remove({ force: true });
    for (const run of [dead, own]) expect((await removeRun(engine, run)).removed).toEqual([run]);
  });

  it('keeps a run that needs its addresses waiting only until its own run has had no container for a minute', async () => {
    const engine = new Engine();
    const [first, addresses] = [newRun(), new Map([[GATEWAY_NAME, `10.${randomInt(214, 250)}.${randomInt(256)}.1`]])];
    const labels = (run: string) => labelsOf(run, thisProcessAsOwner(), new Date());
    const create = (run: string, onProgress = () => {}) =>
      createNetwork(engine, { run, labels: labels(run), addresses }, { signal, onProgress });
    await create(first);
    onTestFinished(async () => void (await removeRun(engine, first)));
    const { id } = await engine.docker.createContainer({
      Image: await imageOf(engine),
      Cmd: ['true'],
      Labels: labels(first),
    });

    let nowMs = performance.now();
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
    onTestFinished(() => clock.mockRestore());
    let waits = 0;
    const waiting = create(newRun(), () => {
      nowMs += 40_000;
      if (++waits === 3) execaSync('docker', ['rm', '--volumes', id]);
    });
    await expect(waiting).rejects.toThrow(`which the network ${first} of an ended run still uses`);
    expect(waits).toBe(3 + 2);
  });
});
