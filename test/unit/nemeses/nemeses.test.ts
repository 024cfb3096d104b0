import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import clock from '../../../nemeses/clock.js';
import disk from '../../../nemeses/disk.js';
import kill from '../../../nemeses/kill.js';
import packet from '../../../nemeses/packet.js';
import partition from '../../../nemeses/partition.js';
import pause from '../../../nemeses/pause.js';
import power from '../../../nemeses/power.js';
import stall from '../../../nemeses/stall.js';
import transfer from '../../../nemeses/transfer.js';
import upgrade from '../../../nemeses/upgrade.js';
import type { Nemesis } from '../../../src/core/contracts/nemesis.js';
import { majority, nodeIds } from '../../../src/core/kernel/ids.js';
import { Random } from '../../../src/core/kernel/random.js';
import type { Fault, Link } from '../../../src/core/ports/faults.js';
import { nodesOf } from '../../../src/core/ports/faults.js';

const ALL: readonly Nemesis[] = [clock, disk, kill, packet, partition, pause, power, stall, transfer, upgrade];

function context(
  nemesis: Nemesis,
  given: object,
  size: number,
  seed: number,
  round = 0,
  leader: string | undefined = 'n2',
) {
  const nodes = nodeIds(size);
  return {
    options: nemesis.options.parse(given),
    random: new Random(seed),
    nodes,
    round,
    available: () => nodes,
    leader: () => leader,
  };
}

/** The faults of one round. */
function strike(nemesis: Nemesis, given: object, size: number, seed: number, round = 0): readonly Fault[] {
  return nemesis.next(context(nemesis, given, size, seed, round))?.faults ?? [];
}

function cut(shape: string, size: number, seed: number): readonly Link[] {
  const [fault] = strike(partition, { shape }, size, seed);
  if (fault?.kind !== 'cut') throw new Error(`${shape} made no cut of ${size} nodes`);
  return fault.links;
}

/** The nodes that a node can still exchange messages with, including itself. */
function neighbours(node: string, links: readonly Link[], size: number): string[] {
  const gone = new Set(links.filter(({ from }) => from === node).map(({ to }) => to));
  return nodeIds(size).filter((other) => other === node || !gone.has(other));
}

const sizes = fc.integer({ min: 3, max: 9 });

describe('nemesis', () => {
  it.each(ALL.map((nemesis) => [nemesis.name, nemesis] as const))(
    '%s returns only faults that it declared',
    (_, nemesis) => {
      fc.assert(
        fc.property(sizes, fc.nat(), fc.nat(20), (size, seed, round) => {
          const given = context(nemesis, {}, size, seed, round);
          const kinds: string[] = [...nemesis.needs(given.options)];
          const faults = nemesis.next(given)?.faults ?? [];
          expect(faults.length).toBeGreaterThan(0);
          for (const fault of faults) {
            expect(kinds).toContain(fault.kind);
            for (const node of nodesOf(fault)) expect(given.nodes).toContain(node);
          }
        }),
      );
    },
  );

  it.each(ALL.map((nemesis) => [nemesis.name, nemesis] as const))(
    '%s finds something to attack in every round of a system without leaders',
    (_, nemesis) => {
      fc.assert(
        fc.property(sizes, fc.nat(), fc.nat(20), (size, seed, round) => {
          const given = { ...context(nemesis, {}, size, seed, round), leader: () => undefined, leaderless: true };
          expect(nemesis.next(given)?.faults.length).toBeGreaterThan(0);
        }),
      );
    },
  );

  it.each(ALL.map((nemesis) => [nemesis.name, nemesis] as const))(
    '%s returns the same faults for the same seed',
    (_, nemesis) => {
      fc.assert(
        fc.property(sizes, fc.nat(), (size, seed) => {
          expect(nemesis.next(context(nemesis, {}, size, seed))).toEqual(
            nemesis.next(context(nemesis, {}, size, seed)),
          );
        }),
      );
    },
  );

  it('partition isolates every node if asked to, and never by itself', () => {
    fc.assert(
      fc.property(sizes, fc.nat(), fc.nat(20), (size, seed, round) => {
        const links = cut('isolate-all', size, seed);
        for (const node of nodeIds(size)) expect(neighbours(node, links, size)).toEqual([node]);
        expect(strike(partition, {}, size, seed, round)).not.toMatchObject([{ links: { length: links.length } }]);
      }),
    );
  });

  it('partition leaves a majority without its leader if asked to', () => {
    fc.assert(
      fc.property(sizes, fc.nat(), (size, seed) => {
        const links = cut('leader-minority', size, seed);
        const besideLeader = neighbours('n2', links, size);
        const others = nodeIds(size).filter((node) => !besideLeader.includes(node));
        expect(others.length).toBeGreaterThanOrEqual(Math.min(size - 1, majority(size)));
        for (const node of others) expect(neighbours(node, links, size).sort()).toEqual(others);
      }),
    );
  });

  it.for([
    { size: 4, sides: [2, 2, 2, 2] },
    { size: 5, sides: [1, 2, 2, 2, 2] },
  ])('partition leaves two sides of $size nodes one short of a majority', ({ size, sides }) => {
    const links = cut('tie', size, 1);
    expect(
      nodeIds(size)
        .map((node) => neighbours(node, links, size).length)
        .sort(),
    ).toEqual(sides);
  });

  it('partition cuts random links, and at least one', () => {
    const numbers = new Set(Array.from({ length: 50 }, (_, seed) => cut('random-links', 3, seed).length));
    expect(Math.min(...numbers)).toBe(1);
    expect(numbers.size).toBeGreaterThan(3);
  });

  it('a funnel leaves only the links to one node', () => {
    const links = cut('funnel', 4, 1);
    expect([links.length, new Set(links.map(({ to }) => to)).size]).toEqual([9, 3]);
  });

  it('partition uses all of its shapes in six rounds', () => {
    const shapes = new Set<string>();
    for (let round = 0; round < 6; round++) {
      const [fault] = strike(partition, {}, 5, 9, round);
      if (fault?.kind === 'cut') shapes.add(`${fault.links.length}`);
    }
    expect(shapes.size).toBeGreaterThanOrEqual(4);
  });

  it('transfer never chooses the current leader, and kills no node that a majority needs', () => {
    fc.assert(
      fc.property(sizes, fc.nat(), fc.nat(20), (size, seed, round) => {
        const faults = strike(transfer, {}, size, seed, round);
        expect(faults.at(-1)).toMatchObject({ kind: 'transfer-leadership' });
        for (const fault of faults) if ('nodes' in fault) expect(fault.nodes).not.toContain('n2');
        const given = { ...context(transfer, {}, size, seed, round), options: { to: 'down' } as const };
        const kinds = (count: number) =>
          transfer.next({ ...given, available: () => given.nodes.slice(0, count) })?.faults.map(({ kind }) => kind);
        expect(kinds(majority(size))).toEqual(['transfer-leadership']);
        expect(kinds(majority(size) + 1)).toEqual(['kill', 'transfer-leadership']);
      }),
    );
  });

  it('upgrade restarts one node after the other and spares one, except in a last round', () => {
    fc.assert(
      fc.property(sizes, fc.nat(), (size, seed) => {
        const given = { ...context(upgrade, {}, size, seed), options: { to: '', stay: true }, upgrade: { version: 2 } };
        const mixed = upgrade.next(given)?.faults ?? [];
        expect(mixed.length).toBeLessThan(Math.max(2, size));
        for (const fault of mixed) expect(fault).toMatchObject({ nodes: { length: 1 }, options: { version: 2 } });
        expect(new Set(upgrade.next({ ...given, isLast: true })?.faults.flatMap(nodesOf)).size).toBe(size);
      }),
    );
  });

  it('upgrade restarts a node that is alone, unless it could not go back', () => {
    const alone = { ...context(upgrade, {}, 1, 1), options: { to: '', stay: false }, upgrade: { version: 2 } };
    expect(upgrade.next(alone)?.faults).toHaveLength(1);
    expect(upgrade.next({ ...alone, needsOldNode: true })).toBeUndefined();
  });

  it('upgrade spares the same node in all rounds if a rollback needs an old node, because rounds may overlap', () => {
    const upgraded = [undefined, 'n1', 'n2', 'n3'].flatMap((victim) =>
      Array.from({ length: 20 }, (_, seed) => {
        const given = { ...context(upgrade, {}, 3, seed), options: { to: '', stay: false }, needsOldNode: true };
        return upgrade.next({ ...given, ...(victim && { victim }) })?.faults.flatMap(nodesOf) ?? [];
      }),
    );
    expect([...new Set(upgraded.flat())].sort()).toEqual(['n1', 'n2']);
    expect(upgraded).not.toContainEqual([]);
  });

  it('upgrade reads the options to change, and refuses other texts', () => {
    const { options, upgradesTo } = upgrade;
    const to = 'reads=lease+snapshot-entries=50';
    expect(upgradesTo?.(options.parse({ to }))).toEqual({ reads: 'lease', 'snapshot-entries': '50' });
    expect(options.safeParse({ to: 'reads' }).success).toBe(false);
  });

  it("kill gives nodes the grace period of its option, or else the longest of the adapter's, or else 10 s", () => {
    const nemesis: Nemesis = kill;
    const graceOf = (given: object, ofNodes: Record<string, number>) => {
      const base = context(kill, { signal: 'term', target: 'all', ...given }, 2, 1);
      return Object(nemesis.next({ ...base, graceMsOf: (node) => ofNodes[node] })?.faults[0]).graceMs;
    };
    const graces = [graceOf({ grace: '2s' }, { n1: 60_000 }), graceOf({}, { n1: 0, n2: 3000 }), graceOf({}, {})];
    expect(graces).toEqual([2000, 3000, 10_000]);
  });

  it('kill has no target if all nodes are stopped already', () => {
    const nemesis: Nemesis = kill;
    expect(nemesis.next({ ...context(kill, {}, 5, 1), available: () => [] })).toBeUndefined();
  });
});

describe('targets', () => {
  it('any: a majority stays available, whatever nodes other nemeses have stopped', () => {
    fc.assert(
      fc.property(sizes, fc.nat(), fc.nat(9), fc.nat(9), (size, seed, round, held) => {
        const nemesis: Nemesis = kill;
        const nodes = nodeIds(size);
        const available = () => nodes.slice(Math.min(held, size));
        const [fault] =
          nemesis.next({ ...context(kill, {}, size, seed, round, nodes.at(-1)), available })?.faults ?? [];
        const struck = fault === undefined ? [] : nodesOf(fault);
        const running = available().length - struck.length;
        expect(struck.length === 0 || running >= majority(size)).toBe(true);
        if (available().length > majority(size)) expect(struck.length).toBeGreaterThan(0);
      }),
    );
  });

  it.each([
    ['all', 5],
    ['majority', 3],
    ['one', 1],
    ['leader', 1],
  ])('%s of five nodes is %d', (target, count) => {
    const [fault] = strike(kill, { target }, 5, 1);
    expect(fault && nodesOf(fault)).toHaveLength(count);
  });
});

describe('partition', () => {
  it.each([
    [2, ['1']],
    [3, ['1,2']],
    [5, ['1,4', '2,3', '3']],
    [7, ['1,6', '2,5', '3,4', '5']],
  ])("mix=jepsen cuts %d nodes in every round, in each of Jepsen's shapes", (size, expected) => {
    const shapes = [0, 1, 2, 3].map((round) => {
      const [fault] = strike(partition, { mix: 'jepsen' }, size, 1, round);
      const seen = nodeIds(size).map((node) => neighbours(node, fault?.kind === 'cut' ? fault.links : [], size).length);
      return [...new Set(seen)].sort().join();
    });
    expect([...new Set(shapes)].sort()).toEqual(expected);
  });

  it('halves: a majority on one side, no link between the sides', () => {
    fc.assert(
      fc.property(sizes, fc.nat(), (size, seed) => {
        const links = cut('halves', size, seed);
        const groups = new Set(nodeIds(size).map((node) => neighbours(node, links, size).join()));
        expect(groups.size).toBe(2);
        const larger = Math.max(...[...groups].map((group) => group.split(',').length));
        expect(larger).toBe(majority(size));
      }),
    );
  });

  it('majorities-ring: every node sees a majority, and with four nodes or more none sees all', () => {
    fc.assert(
      fc.property(sizes, fc.nat(), (size, seed) => {
        const links = size === 3 ? [] : cut('majorities-ring', size, seed);
        for (const node of nodeIds(size)) {
          const seen = neighbours(node, links, size).length;
          expect(seen).toBeGreaterThanOrEqual(majority(size));
          if (size > 4) expect(seen).toBeLessThan(size);
        }
      }),
    );
  });

  it('bridge: exactly one node still reaches all others', () => {
    fc.assert(
      fc.property(sizes, fc.nat(), (size, seed) => {
        const links = cut('bridge', size, seed);
        const whole = nodeIds(size).filter((node) => neighbours(node, links, size).length === size);
        expect(whole).toHaveLength(1);
      }),
    );
  });

  it('bridge: that is the victim of a scripted scenario only with until=next, so older scenarios keep their cuts', () => {
    const cutOf = (more: object, until: string) => {
      const own = context(partition, { shape: 'bridge' }, 5, 1);
      const nemesis: Nemesis = partition;
      return nemesis.next({ ...own, options: { ...own.options, until }, ...more })?.faults[0];
    };
    for (const victim of nodeIds(5)) {
      const fault = cutOf({ victim }, 'next');
      expect(neighbours(victim, fault?.kind === 'cut' ? fault.links : [], 5)).toHaveLength(5);
      expect(cutOf({ victim }, 'served')).toEqual(cutOf({}, 'served'));
    }
  });

  it('isolate-leader: only the leader is cut off, in both directions', () => {
    const links = cut('isolate-leader', 5, 3);
    expect(neighbours('n2', links, 5)).toEqual(['n2']);
    expect(links).toHaveLength(8);
  });

  it('one-way: no link is cut in both directions', () => {
    fc.assert(
      fc.property(sizes, fc.nat(), (size, seed) => {
        const links = cut('one-way', size, seed);
        const names = new Set(links.map(({ from, to }) => `${from} ${to}`));
        for (const { from, to } of links) expect(names.has(`${to} ${from}`)).toBe(false);
        expect(links).toHaveLength(size - 1);
      }),
    );
  });
});

describe('clock', () => {
  it('never draws a rate so close to 1 that it has no measurable effect', () => {
    fc.assert(
      fc.property(fc.nat(), (seed) => {
        const [fault] = strike(clock, { kind: 'rate' }, 5, seed);
        if (fault?.kind !== 'clock-rate') throw new Error('no rate');
        expect(Math.abs(Math.log2(fault.rate))).toBeGreaterThan(0.25);
        expect(fault.rate).toBeGreaterThanOrEqual(0.5);
        expect(fault.rate).toBeLessThanOrEqual(2);
      }),
    );
  });

  it('jumps forward and back', () => {
    const jumps = Array.from({ length: 50 }, (_, seed) => strike(clock, { kind: 'jump' }, 5, seed)[0]);
    const signs = new Set(jumps.map((fault) => (fault?.kind === 'clock-jump' ? Math.sign(fault.byMs) : 0)));
    expect(signs).toEqual(new Set([-1, 1]));
  });
});
