import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { closeUpExchange, MAX_FIGURE_MESSAGES } from '../../../../../src/results/report/messages/close-up.js';
import { readTraffic } from '../../../../../src/results/report/messages/read-traffic.js';

/** Writes a trace and reads the messages around a time. */
async function exchangeAt(momentUs: number, events: readonly object[]) {
  const folder = mkdtempSync(join(tmpdir(), 'assay-exchange-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'trace.ndjson');
  writeFileSync(file, events.map((event) => `${JSON.stringify({ kind: 'trace', ...event })}\n`).join(''));
  return closeUpExchange(await readTraffic(file, [{ momentUs, messages: MAX_FIGURE_MESSAGES }]), momentUs);
}

const message = { type: 'TimeoutNow', term: 1 };
const send = (timeUs: number, to = 'n2') => ({ timeUs, node: 'n1', name: 'Send', to, message });
const receive = (timeUs: number, node = 'n2') => ({ timeUs, node, name: 'Receive', from: 'n1', message });

it('pairs each arrival with the earliest equal message of its link, and knows which were lost', async () => {
  // The file has the events of one node after those of the other, as traces from containers do.
  const events = [receive(1200), receive(1900), send(1000), send(1500), send(1600, 'n3'), send(1700)];
  const exchange = await exchangeAt(1800, events);
  expect(exchange?.messages.map(({ to, sentUs, receivedUs }) => [to, sentUs, receivedUs])).toEqual([
    ['n2', 1000, 1200],
    ['n2', 1500, 1900],
    ['n3', 1600, undefined],
    ['n2', 1700, undefined],
  ]);
});

it('shows the last messages before the moment and the first after it, with the steps between them', async () => {
  const sends = Array.from({ length: 100 }, (_, index) => send(10_000 + index * 10));
  const step = (timeUs: number) => ({ timeUs, node: 'n1', name: 'UpdateTerm', term: 2 });
  const exchange = await exchangeAt(10_500, [...sends, step(10_010), step(10_495)]);
  const times = exchange?.messages.map(({ sentUs }) => sentUs) ?? [];
  expect([times.length, times[0], times.at(-1)]).toEqual([40, 10_190, 10_580]);
  expect(exchange?.steps.map(({ timeUs }) => timeUs)).toEqual([10_495]);
});

it('has nothing to show without messages near the moment', async () => {
  expect(await exchangeAt(60_000_000, [send(1000)])).toBeUndefined();
});

const timesOf = async (momentUs: number, events: readonly object[]) =>
  (await exchangeAt(momentUs, events))?.messages.map(({ sentUs, receivedUs }) => [sentUs, receivedUs]);

it('takes the retransmission for the message that arrived', async () => {
  expect(await timesOf(1000, [send(1000), send(301_000), receive(302_000)])).toEqual([
    [1000, undefined],
    [301_000, 302_000],
  ]);
});

it('lets no message arrive before it was sent', async () => {
  expect(await timesOf(0, [receive(500), send(1000)])).toEqual([[1000, undefined]]);
});

it('does not call a message lost that waited for a paused node', async () => {
  expect(await timesOf(1000, [send(1000), receive(8_000_000)])).toEqual([[1000, 8_000_000]]);
});

it('reads the messages of Raft groups, and keeps the groups apart', async () => {
  const inGroup = (group: string, { timeUs, node, ...step }: { timeUs: number; node: string }) => ({
    timeUs,
    node,
    name: 'GroupStep',
    group,
    step,
  });
  const events = [inGroup('g1', send(1000)), inGroup('g2', send(1100)), inGroup('g2', receive(1200))];
  expect(await timesOf(2000, events)).toEqual([
    [1000, undefined],
    [1100, 1200],
  ]);
});

it.each([[[]], [[{ term: 1 }]]])('pairs the entries %j with an arrival that only counts them', async (entries) => {
  const request = { type: 'AppendEntries', term: 1 };
  const events = [
    { ...send(1000), message: { ...request, entries, leaderCommit: 3 } },
    { ...receive(1200), message: { ...request, entryCount: entries.length, leaderCommit: 3 } },
  ];
  expect(await timesOf(1000, events)).toEqual([[1000, 1200]]);
});
