import { defineWorkload, durationMs, guarantee, type Workload, z } from 'assay/plugin';
import type { MaelstromWorkload } from '../dialect.js';
import { ANY_VALUE, listOf, NO_FIELDS, outcomeOf } from './answers.js';
import { finalReadsAfterQuiet, QUIET_PERIOD_OPTION } from './final-reads.js';
import { withStableLatencies } from './stable-latencies.js';

const LIMIT = durationMs(0).unwrap().optional().meta({ unit: 'ms' });

const options = z.object({
  rest: QUIET_PERIOD_OPTION,
  maxMedian: LIMIT.describe(
    'the run is invalid if new elements take longer than this (at the median) to become visible to all reads',
  ),
  maxLatency: LIMIT.describe(
    'the run is invalid if any new element takes longer than this to become visible to all reads',
  ),
});

/** @param f the operation that adds an element */
function setWorkload(name: string, f: string, description: string): Workload {
  return defineWorkload({
    name,
    description,
    options,
    needs: [f, 'read'],
    leaderless: true,
    create({ options: { rest, maxMedian, maxLatency }, random, nodes = [] }) {
      const limits = { medianMs: maxMedian, longestMs: maxLatency };
      let added = 0;
      return {
        next: () => (random.chance(0.5) ? { f: 'read' } : { f, value: added++ }),
        ...finalReadsAfterQuiet(rest, nodes, () =>
          withStableLatencies(guarantee('set-full', { everyFinalRead: true }), limits),
        ),
      };
    },
  });
}

const MESSAGES = z.strictObject({ messages: listOf(ANY_VALUE) });

export const broadcast: MaelstromWorkload = {
  workload: setWorkload('broadcast', 'broadcast', 'Broadcasts integers. In the end, every node must have them all.'),
  client: () => async (operation, conversation) =>
    operation.f === 'read'
      ? outcomeOf(await conversation.ask({ type: 'read' }, MESSAGES), ({ messages }) => messages)
      : outcomeOf(await conversation.ask({ type: 'broadcast', message: operation.value }, NO_FIELDS)),
};

const ELEMENTS = z.strictObject({ value: listOf(ANY_VALUE) });

export const gSet: MaelstromWorkload = {
  workload: setWorkload('g-set', 'add', 'Adds integers to a set. In the end, every node must have them all.'),
  client: () => async (operation, conversation) =>
    operation.f === 'read'
      ? outcomeOf(await conversation.ask({ type: 'read' }, ELEMENTS), ({ value }) => value)
      : outcomeOf(await conversation.ask({ type: 'add', element: operation.value }, NO_FIELDS)),
};
