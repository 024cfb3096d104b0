import { describe, expect, it } from 'vitest';
import {
  type Assumed,
  accepts,
  answersVote,
  asksVote,
  become,
  breaks,
  E1,
  E2,
  enters,
  entriesAfter,
  holds,
  installed,
  judgeSteps,
  LEGAL,
  rejects,
  snapshot,
} from '../judge-steps.js';
import { init, type Line, receive, send } from '../trace.js';

/** n2 receives a heartbeat of each of these rounds. */
const rounds = (from: number, to: number): Line[] =>
  Array.from({ length: to - from + 1 }, (_, position) =>
    receive('n2', 'n1', { ...entriesAfter(1, 2, 1, [], 1), round: from + position }),
  );
const accepted = (round: number) => send('n2', 'n1', { ...accepts(1, 2), round });
const RULE = 'AcceptAppendEntriesRequest';

/** The allowed answer, as the story of the only violation describes it. */
async function allowed(lines: readonly Line[], assumed?: Assumed): Promise<string | undefined> {
  const { anomalies } = await judgeSteps([...LEGAL, ...lines], assumed);
  expect(anomalies).toHaveLength(1);
  return anomalies[0]?.story[1]?.replace(/^According to the specification, n\d was (expected|allowed) /, '');
}

describe('the answers that a node owes', () => {
  it('may be sent once each, in any order', async () => {
    await holds([...rounds(2, 5), accepted(3), accepted(4), accepted(2), accepted(5)]);
    await breaks(RULE, [...rounds(2, 5), accepted(3), accepted(3)]);
    await breaks(RULE, [...rounds(2, 5), accepted(2), accepted(2)]);
    await breaks(RULE, [...rounds(2, 5), accepted(5), accepted(5)]);
  });

  it('are kept for the latest 256 messages; beyond that any answer is accepted', async () => {
    await breaks(RULE, [...rounds(2, 257), accepted(999)]);
    await holds([...rounds(2, 258), accepted(999), accepted(2), accepted(3), accepted(258)]);
    const again = init('n2', { term: 1, votedFor: 'n1', log: [E1, E2] });
    await breaks(RULE, [...rounds(2, 258), again, accepted(999)]);
  });

  it('must match the round and the time of the message that they answer', async () => {
    const heartbeat = receive('n2', 'n1', entriesAfter(1, 2, 1, [], 1));
    const gap = receive('n2', 'n1', entriesAfter(1, 4, 1, [], 1));
    const old = receive('n2', 'n1', snapshot(1, 1, 1));
    await holds([heartbeat, send('n2', 'n1', accepts(1, 2))]);
    await holds([gap, send('n2', 'n1', rejects(1, 4, 0, 3))]);
    await holds([old, send('n2', 'n1', installed(1, 1))]);
    for (const other of [{ round: 2 }, { sentAtUs: 1 }]) {
      await breaks(RULE, [heartbeat, send('n2', 'n1', { ...accepts(1, 2), ...other })]);
      await breaks('RejectAppendEntriesRequest', [gap, send('n2', 'n1', { ...rejects(1, 4, 0, 3), ...other })]);
      await breaks('InstallSnapshot', [old, send('n2', 'n1', { ...installed(1, 1), ...other })]);
    }
    await breaks('InstallSnapshot', [heartbeat, send('n2', 'n1', installed(1, 1))]);
    await breaks(RULE, [old, send('n2', 'n1', accepts(1, 1))]);
  });

  it('must be of the requested type: a vote is not a pre-vote', async () => {
    const asked = (preVote: boolean) => receive('n2', 'n3', asksVote(0, 2, 0, preVote));
    const refused = (preVote: boolean) => send('n2', 'n3', answersVote(1, false, preVote));
    await holds([asked(false), refused(false)]);
    await holds([asked(true), refused(true)]);
    await breaks('PreVote', [asked(false), refused(true)]);
    await breaks('HandleRequestVoteRequest', [asked(true), refused(true), refused(false)]);
  });

  it('have the term that the node is in after the message', async () => {
    const later = [receive('n2', 'n3', entriesAfter(3, 9, 3, [])), enters('n2', 3), become.follower('n2', 3, 'n3')];
    await holds([...later, send('n2', 'n3', rejects(3, 9, 0, 3))]);
    await breaks('RejectAppendEntriesRequest', [...later, send('n2', 'n3', rejects(1, 9, 0, 3))]);
    const piece = [receive('n2', 'n3', snapshot(3, 9, 3, { done: false })), ...later.slice(1)];
    await holds([...piece, send('n2', 'n3', installed(3, 9, 5, false))]);
    await breaks('InstallSnapshot', [...piece, send('n2', 'n3', installed(1, 9, 5, false))]);
    const asked = [receive('n2', 'n3', asksVote(3, 0, 0)), enters('n2', 3)];
    await holds([...asked, send('n2', 'n3', answersVote(3, false))]);
    await breaks('HandleRequestVoteRequest', [...asked, send('n2', 'n3', answersVote(2, false))]);
  });

  it('count as given if the answer is wrong, so that it is reported once', async () => {
    const wrong = send('n2', 'n1', { ...accepts(1, 1), round: 2 });
    expect(await allowed([...rounds(2, 3), wrong, accepted(3)])).toBe(
      'to accept the entries up to index 2, in term 1 and round 2.',
    );
    const twice = await judgeSteps([...LEGAL, ...rounds(2, 3), wrong, wrong]);
    expect(twice.facts[RULE]).toBe(2);
    expect(await allowed([accepted(2)])).toBe(
      'to send no response, because it has no unanswered request of that type.',
    );
  });

  it.each<[string, Line, object, Assumed?]>([
    [
      'to reject the entries after index 4, with conflicting term 0 and conflicting index 3, in term 1 and round 1.',
      receive('n2', 'n1', entriesAfter(1, 4, 1, [], 1)),
      rejects(1, 4, 0, 2),
    ],
    [
      'to report the snapshot up to index 1 as installed (next character 5), in term 1 and round 1.',
      receive('n2', 'n1', snapshot(1, 1, 1)),
      installed(1, 1, 0, false),
    ],
    [
      'to ask for the snapshot up to index 2 from character 5 on, in term 1 and round 1.',
      receive('n2', 'n1', snapshot(1, 2, 1, { done: false })),
      installed(1, 2, 4, false),
    ],
    ['to refuse the vote, in term 1.', receive('n2', 'n1', asksVote(0, 0, 0)), answersVote(1, true)],
    ['to refuse the pre-vote, in term 1.', receive('n2', 'n1', asksVote(2, 0, 0, true)), answersVote(2, true, true)],
    [
      "to accept the entries up to index 2, in term 1 and round 1, with the request's time 5000000000.",
      receive('n2', 'n1', entriesAfter(1, 2, 1, [], 1)),
      { ...accepts(1, 2), sentAtUs: 1 },
    ],
    ['to refuse the vote, in term 1.', receive('n2', 'n1', asksVote(2, 2, 1)), answersVote(2, false)],
    [
      'to grant the vote, in term 1.',
      receive('n2', 'n1', asksVote(1, 2, 1)),
      answersVote(1, false),
      { stickToLeader: false },
    ],
  ])('are described in the story of a wrong answer: %s', async (words, request, answer, assumed) => {
    expect(await allowed([request, send('n2', 'n1', answer)], assumed)).toBe(words);
  });
});
