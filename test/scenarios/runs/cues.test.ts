import { loadCatalogue, runOptions } from 'assay';
import { defineNemesis, z } from 'assay/plugin';
import { describe, expect, it } from 'vitest';
import { parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import type { RunEvent } from '../../../src/core/history/events.js';
import type { Catalogue } from '../../../src/run/catalogue/catalogue.js';
import { executeRun } from '../../../src/run/execution/execute-run.js';
import { planRun } from '../../../src/run/plan/plan-run.js';

const all = await loadCatalogue('.');

function optionsWith(nemesis: string) {
  return runOptions({
    system: 'raft',
    nodes: 3,
    timeLimitMs: 8000,
    rate: 40,
    seed: 1,
    nemeses: parsePluginSpecs('nemesis', nemesis),
  });
}

async function runWith(nemesis: string, catalogue: Catalogue = all) {
  const events: RunEvent[] = [];
  const sends: string[] = [];
  const messages: { readonly at: string; readonly message: Record<string, unknown> }[] = [];
  const { verdict, checks } = await executeRun(optionsWith(nemesis), {
    catalogue,
    signal: new AbortController().signal,
    onProgress: () => {},
    onEvent: (event) => events.push(event),
    onSend: (timeUs, { from }, message) => {
      sends.push(`${from} ${timeUs}`);
      messages.push({ at: `${from} ${timeUs}`, message: Object(message) });
    },
  });
  /** The victim of each fault of this nemesis, and the microsecond before the fault. */
  const hits = (name: string) =>
    events.flatMap((event) => {
      if (event.kind !== 'fault' || event.phase !== 'inject' || event.nemesis !== name) return [];
      const { fault, beganUs = 0 } = event;
      return [`${'nodes' in fault ? fault.nodes : fault.links[0]?.from} ${beganUs - 1}`];
    });
  return { verdict, checks, events, sends, messages, hits };
}

describe('a round with a cue', () => {
  it('hits the node that has just acknowledged an update', async () => {
    const { verdict, events, hits } = await runWith('power:target=one,cue=ack,duration=1500ms,interval=500ms');
    const acks = events.flatMap((event) =>
      event.kind === 'ok' && event.f !== 'read' ? [`${event.node} ${event.timeUs}`] : [],
    );
    expect(hits('power').length).toBeGreaterThan(2);
    expect(acks).toEqual(expect.arrayContaining(hits('power')));
    expect(verdict).toBe('valid');
  });

  it('hits the node that has just sent another type of message', async () => {
    const { sends, hits } = await runWith(
      'partition:shape=isolate-one,cue=message,duration=100ms,interval=100ms,kill:target=leader,duration=100ms,interval=2s',
    );
    expect(hits('partition').length).toBeGreaterThan(2);
    expect(sends).toEqual(expect.arrayContaining(hits('partition')));
  });

  it.each([
    ['kill', 'vote', { type: 'RequestVoteResponse', granted: true, preVote: false }],
    ['partition', 'acknowledgement', { type: 'AppendEntriesResponse', success: true }],
    ['packet', 'RequestVote', { type: 'RequestVote' }],
    ['power', 'RequestVote.preVote', { type: 'RequestVote', preVote: true }],
  ])('of %s hits the node that has just sent a message of type=%s', async (name, type, fields) => {
    const { messages, hits } = await runWith(
      `pause:target=leader,duration=1500ms,interval=1s,${name}:cue=message,type=${type},duration=10ms,interval=500ms`,
    );
    const wanted = messages.filter(({ message }) =>
      Object.entries(fields).every(([field, value]) => (message[field] ?? false) === value),
    );
    expect(hits(name).length).toBeGreaterThan(1);
    expect(wanted.map(({ at }) => at)).toEqual(expect.arrayContaining(hits(name)));
  });

  it('lists the types that came if the one that it names never does', async () => {
    const { verdict, checks } = await runWith('kill:cue=message,type=Append');
    expect(checks.find(({ checker }) => checker === 'evidence')?.summary).toContain(
      'No message of type=Append came while its nemesis waited. The types in this run: AppendEntries, AppendEntriesResponse, RequestVote, RequestVoteResponse.',
    );
    expect(verdict).toBe('unknown');
  });

  it('refuses a type that cannot come', async () => {
    const planned = (nemesis: string, system: string, backend = 'sim') =>
      planRun({ ...optionsWith(nemesis), system, backend }, all);
    await expect(planned('kill:type=vote', 'raft')).rejects.toThrow('"type" of nemesis kill needs cue=message');
    await expect(planned('kill:cue=message,type=vote', 'raft', 'docker')).rejects.toThrow('cannot wait for cue');
    await expect(planned('kill:cue=message,type=vote', 'redis')).rejects.toThrow('does not say how to read');
    await expect(planned('kill:cue=message,type=votes', 'openraft')).rejects.toMatchObject({
      message: 'nemesis kill cannot wait for type=votes: Raft has no such message',
      wayOut: 'Did you mean "vote"?',
    });
  });

  it('hits the sender of a rare order of messages, together with every nemesis that waits for one', async () => {
    const rare = 'target=one,cue=rare,interval=1s,duration=10ms,rounds=1';
    const { sends, hits } = await runWith(
      `kill:target=leader,interval=3s,duration=1s,rounds=1,power:${rare},clock:kind=jump,${rare}`,
    );
    expect(hits('power')).toHaveLength(1);
    expect(hits('clock')).toEqual(hits('power'));
    expect(sends).toEqual(expect.arrayContaining(hits('power')));
  });

  it('says so if the order that it names never comes', async () => {
    const { events } = await runWith('kill:target=leader,rounds=1,power:cue=rare,order=TimeoutNow/RequestVote');
    const text = 'nemesis power waited in vain for order=TimeoutNow/RequestVote';
    expect(events).toContainEqual(expect.objectContaining({ text }));
  });

  it('needs the cue `rare` for an order, and two kinds of messages in it', async () => {
    await expect(planRun(optionsWith('kill:order=A/B'), all)).rejects.toThrow(
      '"order" of nemesis kill needs the option "cue"',
    );
    await expect(planRun(optionsWith('kill:cue=rare,order=A'), all)).rejects.toThrow('must be two kinds of messages');
  });

  it('does not begin in a steady cluster, and the run says so and is not valid', async () => {
    const { verdict, events, hits } = await runWith('kill:cue=message');
    expect({ verdict, hits: hits('kill') }).toEqual({ verdict: 'unknown', hits: [] });
    expect(events).toContainEqual(expect.objectContaining({ text: 'nemesis kill waited in vain for cue=message' }));
  });

  it('cannot wait for messages in Docker', async () => {
    await expect(planRun({ ...optionsWith('kill:cue=message'), backend: 'docker' }, all)).rejects.toThrow(
      'cannot wait for cue=message',
    );
  });

  it("leaves a plugin's own option of that name alone", async () => {
    const own = defineNemesis({
      name: 'own',
      description: 'Kills the node that the option names.',
      options: z.object({ cue: z.string() }),
      needs: () => ['kill'],
      disturbsLeader: false,
      next: ({ options }) => ({ faults: [{ kind: 'kill', nodes: [options.cue] }] }),
    });
    const { hits } = await runWith('own:cue=n2,rounds=1', { ...all, nemeses: new Map([['own', own]]) });
    expect(hits('own')).toEqual([expect.stringMatching(/^n2 /)]);
  });
});
