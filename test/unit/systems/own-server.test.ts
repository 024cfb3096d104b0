import { describe, expect, it } from 'vitest';
import { dockerBackend } from '../../../src/backends/docker/backend.js';
import { type ContainerNode, imageOf, type System } from '../../../src/core/contracts/system.js';
import { errorOf } from '../../../src/systems/etcd/api.js';
import etcd from '../../../src/systems/etcd.js';
import mariadb from '../../../src/systems/mariadb.js';
import nats from '../../../src/systems/nats.js';
import pysyncobj from '../../../src/systems/pysyncobj.js';
import redis from '../../../src/systems/redis.js';
import zookeeper from '../../../src/systems/zookeeper.js';

describe("the user's own server", () => {
  it.each([etcd, mariadb, nats, pysyncobj, redis, zookeeper] as System[])('replaces that of $name', (system) => {
    const imageWith = (given: object) => imageOf(system.node as ContainerNode, [system.options.parse(given)]);
    expect(imageWith({ image: 'mine:1' })).toEqual({ name: 'mine:1', skipsEntrypoint: true });
    const built = imageWith({ bin: './mine' });
    expect('copy' in built && Object.values(built.copy ?? {})).toEqual(['./mine']);
    expect(imageWith({})).not.toHaveProperty('copy');
    expect(() => imageWith({ image: 'mine:1', bin: './mine' })).toThrow('cannot be given together');
  });

  it('may be a checkout of PySyncObj', () => {
    const imageWith = (given: object) => imageOf(pysyncobj.node as ContainerNode, [pysyncobj.options.parse(given)]);
    expect(imageWith({ source: '../mine' })).toHaveProperty('copy', { '/app/pysyncobj': '../mine/pysyncobj' });
    expect(() => imageWith({ source: '../mine', bin: './mine' })).toThrow('cannot be given together');
  });

  it('must exist before a run begins', async () => {
    const attempt = dockerBackend.requireStartable?.(etcd as System, etcd.options.parse({ bin: './no-such-etcd' }));
    await expect(attempt).rejects.toThrow('no-such-etcd, which does not exist');
  });

  it("is not swapped for Debian's etcd", () => {
    expect(etcd.upgrades?.otherVersion(etcd.options.parse({ image: 'mine:1' }))).toBeUndefined();
  });

  it('may be etcd 3.6, whose errors have only a message', () => {
    expect(errorOf(503, { code: 14, message: 'etcdserver: no leader' })).toBe('etcdserver: no leader');
  });
});
