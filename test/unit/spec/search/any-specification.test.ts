import { describe, expect, it } from 'vitest';
import { defineSpecification } from '../../../../spec/define.js';
import { explore } from '../../../../spec/search/explore.js';
import { simulate } from '../../../../spec/search/simulate.js';
import type { Addressed } from '../../../../spec/specification.js';
import { Random } from '../../../../src/core/kernel/random.js';

interface Counter {
  readonly sent: boolean;
  readonly count: number;
}

const PING: Addressed = { type: 'Ping', from: 0, to: 0 };

/** One node sends itself either no ping or two, and counts those that it receives. */
const pings = (most: number, echoes: boolean) =>
  defineSpecification<Counter, Addressed>({
    initial: { nodes: [{ sent: false, count: 0 }] },
    actions: [
      {
        name: 'Ping',
        statement: '',
        label: () => '',
        choices: ({ sent }) => (sent ? [] : [{ times: 0 }, { times: 2 }, { times: 0 }]),
        effect(node, { times }, { sends }) {
          node.sent = true;
          sends.push(...Array<Addressed>(times).fill(PING));
        },
      },
    ],
    handlers: [
      {
        name: 'Count',
        statement: '',
        effect(node, _, { sends }) {
          if (echoes) sends.push(PING);
          else node.count++;
        },
      },
    ],
    invariants: [
      { name: 'Few', statement: '', violation: ({ nodes }) => ((nodes[0]?.count ?? 0) > most ? 'many' : undefined) },
    ],
  });

describe('a search', () => {
  it('delivers both copies of a message that one step sends twice', () => {
    expect(explore(pings(2, false))).toMatchObject({ verdict: 'valid', distinct: 5 });
    expect(explore(pings(1, false)).violation?.path[1]?.sent).toEqual([PING, PING]);
  });

  it('stays in its state if a node sends itself the message that it handles', () => {
    expect(explore(pings(0, true), { maxStates: 100 })).toMatchObject({ verdict: 'valid', distinct: 3 });
  });

  it('replays a walk whose choices have the same label', () => {
    const random = new Random(1);
    const found = simulate(pings(1, false), { walks: 100, steps: 5, random: () => random.float() });
    expect(found.violation?.path.map(({ action }) => action)).toEqual([undefined, 'Ping', 'Count', 'Count']);
    expect(found.depth).toBe(4);
  });
});
