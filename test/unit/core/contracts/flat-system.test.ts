import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { defineSystem } from '../../../../src/core/contracts/define-system.js';
import { promiseOf, type System } from '../../../../src/core/contracts/system.js';
import { run } from '../../../../src/library.js';
import { loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import raft from '../../../../src/systems/raft.js';
import zookeeper from '../../../../src/systems/zookeeper.js';

const { name, description, options, offers, node, defaultNodes, client, status, traceCheckers } = raft;
const required = { name, description, options, offers, node, defaultNodes, client, status, traceCheckers };

describe('the groups of an adapter', () => {
  it('give the same system as its flat form', () => {
    const catchUpMs = () => 1000;
    const grouped = defineSystem({
      ...required,
      promises: { consistency: 'sequential', catchUpMs },
      limits: { leastNodes: 3 },
      administration: { returnsEmpty: true },
      observation: { leaderless: true },
    });
    const flat = { promises: 'sequential', catchUpMs, leastNodes: 3, returnsEmpty: true, leaderless: true } as const;
    expect(grouped).toStrictEqual({ ...required, ...flat });
  });

  it('are optional: a flat adapter stays the same object, with fields of its own', () => {
    const flat = { ...raft, intolerable: () => [], base: raft, settings: { leastNodes: 1, colour: 'red' } };
    expect(defineSystem(flat)).toBe(flat);
  });

  it('leave an adapter a field of its own with the name of a group', () => {
    const flat = { ...raft, limits: { maxKeys: 100 }, administration: 'http://n1:8080', observation: () => [] };
    expect(defineSystem(flat as System)).toBe(flat);
  });

  it('can add to a system that is spread', () => {
    const system = defineSystem({ ...zookeeper, limits: { intolerable: () => 'any' } });
    expect(system.leastNodes).toBe(2);
    expect(promiseOf(system, system.options.parse({ reads: 'local' }))).toBe('eventual');
  });

  it.each([
    [{ limits: { leastNode: 3 } }, 'has `leastNode` in `limits`', 'Its fields are leastNodes, mostNodes, unfit,'],
    [{ limits: { leastNodes: 3, constructor: 3 } }, 'has `constructor` in `limits`', 'Its fields are'],
    [{ limits: { leaderless: true } }, 'has `leaderless` in `limits`', 'Move it to `observation`.'],
    [{ limit: { leastNodes: 3 } }, 'has a group `limit`', 'The groups are promises, limits,'],
    [{ leastNodes: 2, limits: { leastNodes: 3 } }, 'has `leastNodes` both in `limits` and outside it', 'Give it once.'],
    [{ promises: { isolation: 'serializable' } }, 'has `promises` without `consistency`', "'eventual'"],
    [{ consistency: 'eventual' }, 'has `consistency` outside `promises`', "promises: { consistency: 'eventual' }"],
  ])('refuse %j', (fields, problem, wayOut) => {
    expect(() => defineSystem({ ...required, ...fields } as never)).toThrow(
      expect.objectContaining({ message: `the system raft ${problem}`, wayOut: expect.stringContaining(wayOut) }),
    );
  });

  it('work in a file that does not call defineSystem, and a mistake there names the file', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'assay-groups-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    mkdirSync(join(folder, 'systems'));
    const write = (system: string, fields: string) =>
      writeFileSync(
        join(folder, 'systems', `${system}.mjs`),
        `export default { name: '${system}', options: { shape: {} }, offers: [], client() {}, node: { kind: 'hosted' }, ${fields} };`,
      );
    write('good', 'limits: { leastNodes: 3 }');
    write('misspelt', 'limits: { leastNode: 3 }');
    write('strange', "node: { kind: 'docker' }");
    const { systems, broken = [] } = await loadCatalogue(folder);
    expect(systems.get('good')?.leastNodes).toBe(3);
    expect(broken.map(({ error }) => error.message)).toEqual([
      expect.stringMatching(/misspelt\.mjs.*has `leastNode` in `limits`/),
      expect.stringMatching(/strange\.mjs.*has a node of the kind "docker"/),
    ]);
    expect(broken[0]?.error.wayOut).toContain('Its fields are leastNodes');
  });

  it('are not overlooked in a system that a program puts into a catalogue', async () => {
    const systems = new Map([['raft', { ...raft, limits: { leastNodes: 7 } } as System]]);
    const catalogue = { ...(await loadCatalogue(undefined)), systems };
    await expect(run({ system: 'raft' }, { catalogue })).rejects.toThrow('the system raft has groups of fields');
  });
});
