import { describe, expect, it } from 'vitest';
import { abilitiesFor, needsOwnDisk } from '../../../../src/backends/docker/abilities.js';
import { FAULT_KINDS } from '../../../../src/core/ports/fault-kinds.js';
import etcd from '../../../../src/systems/etcd.js';
import pbft from '../../../../src/systems/pbft.js';
import raft from '../../../../src/systems/raft.js';

const SURVIVABLE = ['disk-error', 'slow-apply', 'reset'];

describe('the faults that Docker can inject', () => {
  const unable = (system: Parameters<typeof abilitiesFor>[0]) => {
    const abilities = abilitiesFor(system);
    return FAULT_KINDS.filter((kind) => !abilities[kind].able);
  };

  it('are all except those that TCP hides, those that need the simulator, and changes of its leader and members, for a system whose nodes can become traitors', () => {
    expect(unable(pbft)).toEqual([
      'transfer-leadership',
      'remove-member',
      'upgrade',
      'duplicate',
      'reorder',
      'late-requests',
      ...SURVIVABLE,
      'maintenance',
    ]);
  });

  it('do not include traitors if the protocol only tolerates crashes', () => {
    expect(unable(raft)).toEqual(['byzantine', 'duplicate', 'reorder', 'late-requests', ...SURVIVABLE, 'maintenance']);
    expect(abilitiesFor(raft).byzantine).toMatchObject({ reason: expect.stringContaining('cannot become traitors') });
  });

  it("do not include twins or amnesia of another project's server, and the reason names the simulator", () => {
    expect(abilitiesFor(etcd).byzantine).toEqual({
      able: false,
      reason: expect.stringMatching(/a node of etcd into a traitor, .* clone the node or its disk, .* --backend sim$/),
    });
  });

  it('do not include those that have no effect on etcd', () => {
    expect(unable(etcd)).toEqual([
      ...['disk-slow', 'clock-jump', 'clock-rate', 'byzantine', 'duplicate', 'reorder', 'late-requests'],
      ...SURVIVABLE,
    ]);
    expect(abilitiesFor(etcd)['clock-jump']).toMatchObject({ reason: expect.stringContaining('Go') });
  });

  it('do not include slow disks of a server that bypasses the clock library, also if its adapter does not say so', () => {
    const { node } = etcd;
    if (node.kind !== 'container') throw new Error('etcd runs in a container');
    const old = { ...etcd, node: { ...node, immune: { 'clock-jump': 'a static binary' } } };
    expect(abilitiesFor(old)['disk-slow']).toMatchObject({ reason: expect.stringContaining('a static binary') });
    expect(abilitiesFor({ ...etcd, node: { ...node, immune: {} } })['disk-slow']).toEqual({ able: true });
  });

  it.each([
    ['/assay/data', 'n1', true],
    ['/assay/data/', 'n2', false],
    ['/assay', 'n2', false],
    ['/assay/data/wal', 'n2', false],
    ['/assay/database', 'n2', true],
  ])('with a volume at %s that %s mounts too, include power failures: %s', (path, other, able) => {
    const perNode = { [other]: { volumes: [{ name: 'v', path: '/backup' }] }, n1: { volumes: [{ name: 'v', path }] } };
    const system = { ...etcd, node: { ...etcd.node, dataFolder: '/assay/data', perNode } };
    expect([abilitiesFor(system).power.able, needsOwnDisk(system, 'power')]).toEqual([able, able]);
  });

  it('include power failures of a server only if its adapter names the data folder, whoever built the image', () => {
    const { node } = etcd;
    if (node.kind !== 'container') throw new Error('etcd runs in a container');
    const { dataFolder: _, ...nameless } = node;
    const reasonOf = (changed: typeof node) => abilitiesFor({ ...etcd, node: changed }).power;
    expect(reasonOf(node)).toEqual({ able: true });
    expect(reasonOf(nameless)).toMatchObject({ reason: expect.stringContaining('names no `dataFolder`') });
    expect(reasonOf({ ...node, image: { name: 'their/etcd' } })).toEqual({ able: true });
  });

  it('do not include upgrades of etcd in a run that also removes members', () => {
    expect(abilitiesFor(etcd, ['upgrade', 'kill']).upgrade).toEqual({ able: true });
    expect(abilitiesFor(etcd, ['upgrade', 'remove-member']).upgrade).toMatchObject({
      reason: expect.stringContaining('no longer accepts the old version'),
    });
  });

  it('include flipped bits only if the adapter names files in which the server notices them', () => {
    const { node } = etcd;
    if (node.kind !== 'container') throw new Error('etcd runs in a container');
    const { checksummedFiles: _, ...trusting } = node;
    expect(abilitiesFor(etcd)['bit-flip']).toEqual({ able: true });
    expect(abilitiesFor({ ...etcd, node: trusting })['bit-flip']).toMatchObject({
      reason: expect.stringContaining('names no `checksummedFiles`'),
    });
  });
});
