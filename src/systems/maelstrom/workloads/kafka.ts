import {
  defineWorkload,
  FINAL_POLL,
  kafkaLogs,
  type NodeId,
  numberOption,
  type Operation,
  type Outcome,
  outcomes,
  type Pair,
  RotatingKeys,
  wholeNumber,
  z,
} from 'assay/plugin';
import type { MaelstromWorkload, NodeConnection } from '../dialect.js';
import { ANY_VALUE, listOf, NO_FIELDS, outcomeOf } from './answers.js';
import { QUIET_PERIOD_OPTION } from './final-reads.js';
import { keyInRequest, MAX_KEYS } from './keys.js';

const SHARE_OF_ASSIGNS = 1 / 8;
/** A client is assigned the keys of this many recent sends. */
const ASSIGNED_KEYS = 2;
/** The maximum number of final polls per node. It bounds the time that they take if a node does not answer. */
const FINAL_POLLS_PER_NODE = 16;
/** A final poll gives up after this many consecutive answers without new messages. */
const PATIENCE = 20;

type Offsets = Readonly<Record<string, number>>;
type Messages = Readonly<Record<string, readonly Pair[]>>;

const workload = defineWorkload({
  name: 'kafka',
  description: 'Sends messages to logs, polls them and commits offsets. No message may be lost, skipped or reordered.',
  options: z.object({
    keys: wholeNumber(4, { min: 1, max: MAX_KEYS }).describe('number of logs in use at a time'),
    uses: numberOption(16, { min: 1 }).describe('number of messages sent to a log before clients switch to a new log'),
    rest: QUIET_PERIOD_OPTION,
  }),
  needs: ['send', 'poll', 'assign', FINAL_POLL],
  leaderless: true,
  create({ options, random, nodes = [] }) {
    const keys = new RotatingKeys(random.fork('keys'), options.keys, options.uses);
    const recent: string[] = [];
    /** For each key that was used, the highest acknowledged offset. */
    const ends = new Map<string, number>();
    let sent = 0;
    return {
      next() {
        if (sent > 0 && random.chance(SHARE_OF_ASSIGNS)) return { f: 'assign', value: [...new Set(recent)] };
        if (random.chance(1 / 2)) return { f: 'poll' };
        // Use numeric strings as keys, as Maelstrom does. Some nodes parse them to choose an owner.
        const key = String(keyInRequest(keys.next()));
        recent[sent % ASSIGNED_KEYS] = key;
        return { f: 'send', key, value: ++sent };
      },
      learn({ f, key }, outcome) {
        if (f !== 'send' || key === undefined || outcome.type !== 'ok') return;
        ends.set(key, Math.max(ends.get(key) ?? 0, outcome.value as number));
      },
      quietMs: () => options.rest,
      finalReads: () => finalPolls(ends, nodes),
      checkers: () => [kafkaLogs()],
    };
  },
});

/** Builds the final polls, which ask every node for every key. */
function finalPolls(ends: ReadonlyMap<string, number>, nodes: readonly NodeId[]): Operation[] {
  const all = [...ends];
  const groups = all
    .slice(0, FINAL_POLLS_PER_NODE)
    .map((_, group) => all.filter((_, index) => index % FINAL_POLLS_PER_NODE === group));
  return groups.flatMap((group): Operation[] => {
    const until = Object.fromEntries(group);
    if (nodes.length === 0) return [{ f: FINAL_POLL, value: { until } }];
    return nodes.map((node) => ({ f: FINAL_POLL, node, value: { node, until } }));
  });
}

/** The schema of a map by key. It may be null or missing, which is how Go serializes an empty map. */
const byKey = <Item>(item: z.ZodType<Item>) =>
  z
    .record(z.string(), item)
    .nullish()
    .transform((items) => items ?? {});

const SEND_OK = z.strictObject({ offset: z.int() });
const POLL_OK = z.strictObject({ msgs: byKey(listOf(z.tuple([z.int(), ANY_VALUE]))) });
const LIST_OK = z.strictObject({ offsets: byKey(z.int()) });

/** The highest offset of each key that has messages. */
function highestIn(msgs: Messages): Offsets {
  const filled = Object.entries(msgs).filter(([, pairs]) => pairs.length > 0);
  return Object.fromEntries(
    filled.map(([key, pairs]) => [key, pairs.reduce((highest, [offset]) => Math.max(highest, offset), 0)]),
  );
}

/** Reads logs as Maelstrom's client does. Reads have no effect, so a read without an answer counts as failed. */
class Consumer {
  /** For each assigned key, the offset to ask for next. */
  private next = new Map<string, number>();

  /**
   * Assigns keys to the client; a new key starts at offset 0. Like Maelstrom's client, it asks for the committed
   * offsets and then does not use them.
   */
  async assign(keys: readonly string[], conversation: NodeConnection): Promise<Outcome> {
    const listed = await conversation.ask({ type: 'list_committed_offsets', keys }, LIST_OK);
    if (listed.type !== 'ok') return outcomes.fail(listed.error);
    this.next = new Map(keys.map((key) => [key, this.next.get(key) ?? 0]));
    return outcomes.ok({ from: Object.fromEntries(this.next), committed: listed.fields.offsets });
  }

  /**
   * Polls, and commits the offsets. The operation succeeds even if the commit fails, because the checker must see the
   * polled messages.
   */
  async pollAndCommit(conversation: NodeConnection): Promise<Outcome> {
    const from = Object.fromEntries(this.next);
    const polled = await this.poll(conversation);
    if (polled.type !== 'ok') return outcomes.fail(polled.error);
    const { msgs } = polled.fields;
    const offsets = highestIn(msgs);
    if (Object.keys(offsets).length === 0) return outcomes.ok({ from, msgs });
    const committed = await conversation.ask({ type: 'commit_offsets', offsets }, NO_FIELDS);
    return outcomes.ok({ from, msgs, commit: committed.type === 'ok' ? 'ok' : committed.error });
  }

  /** Polls the keys from their beginning up to the given offsets. The result has the messages of all answers. */
  async catchUp(until: Offsets, conversation: NodeConnection): Promise<Outcome> {
    this.next = new Map(Object.keys(until).map((key) => [key, 0]));
    const missing = () =>
      Object.entries(until).reduce((sum, [key, end]) => sum + Math.max(0, end + 1 - (this.next.get(key) ?? 0)), 0);
    const msgs = new Map<string, Pair[]>();
    for (let idle = 0; idle < PATIENCE && missing() > 0; ) {
      const before = missing();
      const polled = await this.poll(conversation);
      if (polled.type !== 'ok') return outcomes.fail(polled.error);
      for (const [key, pairs] of Object.entries(polled.fields.msgs)) {
        const joined = msgs.get(key) ?? [];
        msgs.set(key, joined);
        for (const pair of pairs) joined.push(pair);
      }
      idle = missing() < before ? 0 : idle + 1;
    }
    return outcomes.ok({ msgs: Object.fromEntries(msgs) });
  }

  private async poll(conversation: NodeConnection) {
    const polled = await conversation.ask({ type: 'poll', offsets: Object.fromEntries(this.next) }, POLL_OK);
    for (const [key, offset] of polled.type === 'ok' ? Object.entries(highestIn(polled.fields.msgs)) : []) {
      this.next.set(key, Math.max(this.next.get(key) ?? 0, offset + 1));
    }
    return polled;
  }
}

export const kafka: MaelstromWorkload = {
  workload,
  client() {
    const consumer = new Consumer();
    return async ({ f, key, value }, conversation) => {
      if (f === 'poll') return consumer.pollAndCommit(conversation);
      if (f === 'assign') return consumer.assign(value as readonly string[], conversation);
      if (f === FINAL_POLL) return new Consumer().catchUp((value as { readonly until: Offsets }).until, conversation);
      return outcomeOf(await conversation.ask({ type: 'send', key, msg: value }, SEND_OK), ({ offset }) => offset);
    };
  },
};
