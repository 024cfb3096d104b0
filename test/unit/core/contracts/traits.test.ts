import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { Backend } from '../../../../src/backends/cluster.js';
import { defaultBackendOf, nodeTraitsOf, replayableBackendOf } from '../../../../src/core/contracts/node-traits.js';
import {
  BACKEND_NAMES,
  REAL_TIME_TRAITS,
  SIMULATED_TRAITS,
  traitsByName,
} from '../../../../src/core/contracts/traits.js';
import { simBackend } from '../../../../src/guests/sim-backend.js';
import { run } from '../../../../src/library.js';
import { loadCatalogue, traitsOf } from '../../../../src/run/catalogue/catalogue.js';
import etcd from '../../../../src/systems/etcd.js';
import raft from '../../../../src/systems/raft.js';

const catalogue = await loadCatalogue(undefined);

function runOn(backend: Backend, nemesisOptions = {}) {
  const nemeses = [{ name: 'kill', options: nemesisOptions }];
  return run(
    { system: 'raft', backend: backend.name, nodes: 3, nemeses, timeLimitMs: 1000, rate: 20 },
    { catalogue: { ...catalogue, backends: new Map([[backend.name, backend]]) }, hashed: true },
  );
}

describe('the traits of a backend', () => {
  it("are known by name for each of Assay's own, so that a stored run needs no backend", () => {
    expect([...catalogue.backends.keys()]).toEqual(BACKEND_NAMES);
    for (const [name, { traits }] of catalogue.backends) expect(traitsByName(name)).toEqual(traits);
  });

  it('are those of real time for a name that nobody knows', () => {
    expect(traitsOf('constructor', catalogue)).toEqual(REAL_TIME_TRAITS);
  });

  it('decide what a run does, whatever the backend is called', async () => {
    const simulated = await runOn(simBackend);
    const renamed = await runOn({ ...simBackend, name: 'mine', traits: SIMULATED_TRAITS });
    expect(simulated.streamHash).toBeDefined();
    expect(renamed).toMatchObject({ streamHash: simulated.streamHash, checks: simulated.checks, steadyClocks: true });
  });

  it('let a nemesis wait for a message in real time, if the harness sees messages', async () => {
    const carrier = { ...simBackend, name: 'mine', traits: { ...REAL_TIME_TRAITS, seesMessages: true } };
    expect(await runOn(carrier, { cue: 'message' })).not.toHaveProperty('streamHash');
    await expect(runOn({ ...carrier, traits: REAL_TIME_TRAITS }, { cue: 'message' })).rejects.toThrow(
      "backend mine does not read the nodes' messages",
    );
  });

  it('go by its name if it declares none, also if it is a copy of the simulator', async () => {
    const { abilities, unavailable, start } = simBackend;
    expect(await runOn({ name: 'sim', abilities, unavailable, start })).toHaveProperty('streamHash');
    expect(await runOn({ name: 'mine', abilities, unavailable, start })).not.toHaveProperty('streamHash');
    expect(await runOn({ ...simBackend, name: 'mine' })).not.toHaveProperty('streamHash');
  });
});

describe('the traits of nodes', () => {
  it('say where a system runs', () => {
    expect([defaultBackendOf(raft), replayableBackendOf(raft)]).toEqual(['sim', 'sim']);
    expect([defaultBackendOf(etcd), replayableBackendOf(etcd)]).toEqual(['docker', undefined]);
  });

  it('are refused for an unknown kind', () => {
    expect(() => nodeTraitsOf({ name: 'mine', node: { kind: 'docker' } as never })).toThrow(
      'the system mine has a node of the kind "docker"',
    );
  });
});

it('no code compares the name of a backend or the kind of a node: it asks for a trait', () => {
  const name = `'(${BACKEND_NAMES.join('|')})'`;
  const comparison = new RegExp(
    `([=!]== |case |(includes|has)\\()${name}|${name} [=!]==|[=!]== 'hosted'|node\\.kind [=!]== 'container'`,
  );
  const found = ['src', 'workloads', 'nemeses']
    .flatMap((folder) => readdirSync(folder, { recursive: true }).map((file) => `${folder}/${file}`))
    .filter((file) => file.endsWith('.ts'))
    .flatMap((file) =>
      readFileSync(file, 'utf8')
        // Ignore comparisons of `faultColour`: one colour happens to have the same name as a backend.
        .replaceAll(/faultColour\([^)]*\) [=!]== '\w+'/g, '')
        .split('\n')
        .flatMap((line, index) => (comparison.test(line) ? [`${file}:${index + 1}: ${line.trim()}`] : [])),
    );
  expect(found).toEqual([]);
});
