import { describe, expect, it } from 'vitest';
import { BEGINNING, judge } from './judge-safety.js';
import { judgeEvents } from './judge-steps.js';
import {
  accepts,
  checkpoint,
  commit,
  commits,
  eventsOf,
  type Line,
  multicast,
  orders,
  prePrepare,
  prepare,
  prepares,
  receive,
  stabilizes,
  takes,
  turns,
} from './trace.js';

/** The titles and stories of both checkers. */
async function told(...lines: Line[]): Promise<string> {
  const all = [...BEGINNING, ...lines];
  const results = [await judge(all), await judgeEvents(eventsOf(all))];
  return results.flatMap(({ anomalies }) => anomalies.flatMap(({ title, story }) => [title, ...story])).join('\n');
}

const PROPOSED = [accepts('n1', 0, 4), ...multicast('n1', prePrepare(0, 4), ['n2']), accepts('n2', 0, 4)];
const COUNTS_N4 = prepares('n2', 0, 4, ['n1', 'n2', 'n4']);

describe('a counted vote that does not match is told as it came', () => {
  it.each([
    ['with another digest', prepare('n4', 0, 4, 'x'), 'only digest d4, which it had accepted, not x'],
    ['for another view', prepare('n4', 1, 4), 'only steps of view 0, not of view 1'],
    ['for another view and digest', prepare('n4', 1, 4, 'x'), 'only steps of view 0, not of view 1'],
  ])('a PREPARE %s', async (brief, vote, allowed) => {
    const text = await told(turns('n4'), ...PROPOSED, receive('n2', 'n4', vote), COUNTS_N4);
    expect(text).toContain(`n2 counts a PREPARE from n4 for sequence number 4 in view 0, but received it ${brief}`);
    expect(text).toContain(allowed);
    expect(text).not.toMatch(/never received|received no/);
  });

  it('a PREPARE of another sender', async () => {
    const text = await told(turns('n4'), ...PROPOSED, receive('n2', 'n3', prepare('n3', 0, 4)), COUNTS_N4);
    expect(text).toContain('n2 counts a PREPARE from n4 for sequence number 4 in view 0 that it never received');
    expect(text).toContain('it received none from n4');
  });

  it('a COMMIT, beside one that never came', async () => {
    const prepared = orders(4, { committing: [] });
    const counts = commits('n2', 0, 4, ['n2', 'n3', 'n4']);
    const text = await told(...prepared, turns('n4'), receive('n2', 'n4', commit('n4', 0, 4, 'x')), counts);
    expect(text).toContain('it received none from n3');
    expect(text).toContain('only digest d4, which it had accepted, not x');
  });

  it('a CHECKPOINT', async () => {
    const taken = [...orders(4, { checkpoints: false }), takes('n2', 4), turns('n4')];
    const text = await told(
      ...taken,
      receive('n2', 'n4', checkpoint('n4', 4, 'x')),
      stabilizes('n2', 4, ['n4', 'n2', 'n3']),
    );
    expect(text).toContain('n2 counts a CHECKPOINT from n3 for 4 that it never received');
    expect(text).toContain('the vote from n4 was sent with digest x');
  });

  it.each([
    ['the vote from n1 was sent with digest x', receive('n2', 'n1', prePrepare(0, 4, 'x'))],
    ['this one is from n4', receive('n2', 'n4', prePrepare(0, 4, 'd4', 'n4'))],
  ])('an accepted pre-prepare: %s', async (came, line) => {
    expect(await told(turns('n1'), line, accepts('n2', 0, 4))).toContain(came);
  });

  it('a PREPARE that an honest replica sent with another digest', async () => {
    const other = [receive('n4', 'n1', prePrepare(0, 4, 'x')), accepts('n4', 0, 4, 'x')];
    const sent = multicast('n4', prepare('n4', 0, 4, 'x'), []);
    const text = await told(
      turns('n1'),
      ...PROPOSED,
      ...other,
      ...sent,
      receive('n2', 'n1', prepare('n4', 0, 4)),
      COUNTS_N4,
    );
    expect(text).toContain('n2 counts a PREPARE from n4 for sequence number 4 in view 0, which n4 had not sent');
    expect(text).toContain(
      'received Prepare (view 0, 4:d4), through n1, from n4, which never sent it with this content',
    );
  });
});
