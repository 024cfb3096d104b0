import { describe, expect, it } from 'vitest';
import { HarnessClock } from '../../../../src/backends/sim/clocks.js';
import { World } from '../../../../src/backends/sim/world.js';
import { fixedAddresses } from '../../../../src/backends/start-and-volumes/addresses.js';
import { clusterMachines } from '../../../../src/backends/start-and-volumes/machines.js';
import { requireStartOrder, startInOrder } from '../../../../src/backends/start-and-volumes/start-order.js';
import { ownedVolumes } from '../../../../src/backends/start-and-volumes/volume-owners.js';
import type { StartAndVolumes } from '../../../../src/core/contracts/companions.js';
import type { OwnOfNode } from '../../../../src/core/contracts/system.js';
import { defineSystem } from '../../../../src/systems/plugin/define-system.js';

type Machines = Readonly<Record<string, OwnOfNode>>;

/** Machines with names such as n1 are nodes, of which the system has at most three. */
function machinesOf(all: Machines) {
  const nodes = Object.keys(all).filter((id) => /^n\d$/.test(id));
  const companions = Object.fromEntries(Object.entries(all).filter(([id]) => !nodes.includes(id)));
  return clusterMachines({ perNode: all }, nodes, companions, 3);
}

/** The whole second at which each machine starts. A job ends, and a machine is healthy, this many seconds after its start. */
async function starts(all: Machines, does: Record<string, { ends?: number; code?: number; heals?: number }> = {}) {
  requireStartOrder(machinesOf(all));
  const world = new World(undefined, true);
  const clock = new HarnessClock(world);
  const started: Record<string, number> = {};
  const isPast = (id: string, seconds = Infinity) => clock.nowUs() / 1e6 >= (started[id] as number) + seconds;
  const main = () =>
    startInOrder(machinesOf(all), {
      clock,
      limitUs: 5e6,
      start(id) {
        started[id] = Math.floor(clock.nowUs() / 1e6);
      },
      exitCodeOf: (id) => (isPast(id, does[id]?.ends) ? (does[id]?.code ?? 0) : undefined),
      lastLines: (id) => `the log of ${id}`,
      healthCheckOf: (id) => (id === 'n1' ? { command: ['ping'], patienceMs: 9000 } : undefined),
      onNote() {},
      programs: {
        start(id, { onOutput, onEnd }) {
          onOutput('stderr', Buffer.from('no leader\n'));
          onEnd({ kind: 'exited', code: isPast(id, does[id]?.heals) ? 0 : 7 });
          return { write() {}, kill() {} };
        },
      },
    });
  await world.run(main, new AbortController().signal);
  return started;
}

describe('the first starts', () => {
  const healthCheck = ['ping'];

  it('come as soon as all that a machine depends on have started, are healthy or have ended', async () => {
    const machines: Machines = {
      n1: { dependsOn: { init: 'completed' }, healthCheck },
      n2: { dependsOn: { init: 'started' } },
      client: { dependsOn: { n1: 'healthy', n2: 'started' } },
      init: {},
    };
    expect(await starts(machines, { init: { ends: 2 }, n1: { heals: 3 } })).toEqual({
      init: 0,
      n2: 0,
      n1: 2,
      client: 5,
    });
  });

  it('go on without a job that has failed, unless some machine requires it', async () => {
    const [dependsOn, does] = [{ init: 'completed' } as const, { init: { ends: 2, code: 1 } }];
    const machines: Machines = { init: {}, n1: { dependsOn, startsWithout: ['init'] } };
    expect(await starts(machines, does)).toEqual({ init: 0, n1: 2 });
    await expect(starts({ ...machines, n2: { dependsOn } }, does)).rejects.toThrow(
      'the job init ended with exit code 1',
    );
  });

  it("wait for an image's own check as long as that says, and not if it has none", async () => {
    const own = { healthCheck: 'image' } as const;
    const machines: Machines = {
      n1: own,
      n2: own,
      a: { dependsOn: { n1: 'healthy' } },
      b: { dependsOn: { n2: 'healthy' } },
    };
    expect(await starts(machines, { n1: { heals: 8 } })).toMatchObject({ a: 8, b: 0 });
  });

  it('fail with a command that follows a start', async () => {
    await expect(starts({ n1: { postStart: [{ command: ['hook'] }] } })).rejects.toThrow(
      "n1's post-start command `hook` ended with 7",
    );
  });

  it('wait for no node that a smaller cluster lacks', async () => {
    const machines: Machines = { n1: { healthCheck }, client: { dependsOn: { n1: 'healthy', n2: 'healthy' } } };
    expect(await starts(machines, { n1: { heals: 1 } })).toEqual({ n1: 0, client: 1 });
  });

  it.each<[Machines, string]>([
    [
      { n1: { dependsOn: { a: 'started' } }, a: { dependsOn: { b: 'started' } }, b: { dependsOn: { a: 'started' } } },
      'a can never start: it depends on b, which depends on a',
    ],
    [{ n1: { dependsOn: { inti: 'started' } }, init: {} }, 'n1 depends on "inti", which is neither'],
    [{ n1: {}, a: { dependsOn: { n4: 'started' } } }, 'a depends on "n4", which is neither'],
    [{ n1: {}, a: { dependsOn: { n0: 'started' } } }, 'a depends on "n0", which is neither'],
    [{ n1: {}, a: { dependsOn: { n1: 'completed' } } }, 'a waits for n1 to exit, but n1 is a server'],
    [{ n1: {}, a: { dependsOn: { n1: 'healthy' } } }, 'n1 is healthy, but n1 has no `healthCheck`'],
  ])('are refused if no order can work (%#)', async (machines, message) => {
    await expect(starts(machines)).rejects.toMatchObject({ code: 'plugin', message: expect.stringContaining(message) });
  });

  it.each([
    ['completed', { ends: 1, code: 3 }, 'the job a ended with exit code 3'],
    ['completed', {}, 'the job a did not end within 5 s'],
    ['healthy', { ends: 1 }, 'a ended before it was healthy'],
    ['healthy', {}, 'a did not get healthy within 5 s. Its check `ping` ended with 7:\nno leader'],
  ] as const)('end with the log of a machine that is never %s (%#)', async (state, a, what) => {
    await expect(starts({ n1: { dependsOn: { a: state } }, a: { healthCheck } }, { a })).rejects.toMatchObject({
      code: 'not-ready',
      message: `The cluster did not come up: ${what}\nthe log of a`,
    });
  });
});

describe("a volume's owner", () => {
  const writes = { volumes: [{ name: 'v', path: '/v/' }] };
  const reads = { volumes: [{ name: 'v', path: '/v', isReadOnly: true }] };
  const keeps = { ...writes, dataFolder: '/v/data' };

  it.each<[string, Machines, string]>([
    ['the only node that may write', { job: writes, n1: reads, n2: writes }, 'n2'],
    ['the node whose data it holds', { n1: writes, n2: keeps }, 'n2'],
    ['a companion if several nodes may write', { n1: writes, n2: writes, job: writes }, 'job'],
    ['a companion if the node only reads', { n1: reads, job: writes }, 'job'],
    [
      'not a job if another may write',
      { job: writes, client: { ...writes, dependsOn: { job: 'completed' } } },
      'client',
    ],
  ])('is %s', (_, machines, id) => {
    expect(ownedVolumes(machinesOf(machines))).toMatchObject([{ name: 'v', owner: { machine: { id }, path: '/v' } }]);
  });

  it('cannot be two nodes', () => {
    expect(() => ownedVolumes(machinesOf({ n1: keeps, n2: keeps }))).toThrow('the volume v holds the data of n1, n2');
  });
});

it.each([
  [{ dependsOn: { init: 'complete' } }, "has 'complete' as `node.perNode.n1.dependsOn.init`"],
  [{ dependsOn: ['init'] }, "has ['init'] as `node.perNode.n1.dependsOn`"],
  [{ healthCheck: [] }, 'as `node.perNode.n1.healthCheck`'],
  [{ volumes: ['data:/data'] }, "has 'data:/data' as `node.perNode.n1.volumes.0`"],
  [{ volumes: [{ name: 'data' }] }, 'has no `node.perNode.n1.volumes.0.path`'],
  [{ volumes: [{ name: 'data', path: 'data' }] }, "has 'data' as `node.perNode.n1.volumes.0.path`"],
  [{ volumes: [{ name: 'data', path: '/data', readOnly: true }] }, 'unknown field'],
])('an adapter with a wrong start order or volume is refused (%#)', (startAndVolumes, message) => {
  const node = { image: 'redis:7', perNode: { n1: startAndVolumes as StartAndVolumes } };
  expect(() => defineSystem({ name: 'mine', node, testCommands: true })).toThrow(message);
});

describe('fixed addresses', () => {
  const n1 = { address: '10.1.2.253' };

  it('leave free ones of their network to the other machines', () => {
    expect([...(fixedAddresses(machinesOf({ n2: {}, n1 }), ['more'])?.values() ?? [])]).toEqual([
      '10.1.2.252',
      '10.1.2.253',
      '10.1.2.251',
    ]);
  });

  it.each([
    ['10.1.2.253', 'is already used by n1'],
    ['10.2.2.2', 'is outside 10.1.0.0/16'],
    ['10.1.2.255', 'is reserved'],
  ])('cannot have %s, which %s', (address, why) => {
    expect(() => fixedAddresses(machinesOf({ n1, n2: { address } }), [])).toThrow(why);
  });
});
