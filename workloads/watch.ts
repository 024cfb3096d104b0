import { defineWorkload, durationMs, mix, numberOption, type Value, watchedEvents, z } from 'assay/plugin';

const publishedSchema = z.object({ revision: z.number(), changed: z.array(z.string()).optional() });
const watchedSchema = z.object({ next: z.number() });
const lastingSchema = z.object({ lifeMs: z.number() });
const fromSchema = z.object({ from: z.number() });

/** A group of items that clients change and watch. */
interface Topic {
  readonly name: string;
  /** For each watcher, the revision from which it continues. */
  readonly positions: number[];
  /** Recent revisions in which the topic changed. */
  readonly revisions: number[];
  latest: number;
}

/** How many recent revisions of a topic are remembered. Watchers restart from them, and compactions pick among them. */
const REMEMBERED = 100;

export default defineWorkload({
  name: 'watch',
  description:
    'Changes items and watches them, starting at known revisions. Watchers must receive every change once, in order and without gaps.',
  options: z.object({
    topics: numberOption(2, { min: 1 }).describe(
      'number of topics; a topic is a group of items that are watched together',
    ),
    items: numberOption(5, { min: 1 }).describe(
      'number of items in a topic; up to three of them change in one revision',
    ),
    watchers: numberOption(3, { min: 1 }).describe(
      'number of watchers per topic; each watcher resumes where it stopped',
    ),
    watches: numberOption(0.2, { min: 0.01, max: 0.99 }).describe('share of operations that are watches'),
    restarts: numberOption(0.2, { min: 0, max: 1 }).describe('share of watches that start again from an old revision'),
    progress: numberOption(0, { min: 0, max: 1 }).describe(
      'share of watches that ask the server for a progress notification, and end when it arrives',
    ),
    life: durationMs(0)
      .meta({ lifeOf: 'watch' })
      .describe(
        'if above 0, a third of the clients keep each watch open for up to this time; otherwise all watches are brief',
      ),
    compactions: numberOption(0.01, { min: 0, max: 0.5 }).describe(
      'share of operations that are compactions, which delete the history before a revision',
    ),
  }),
  needs: ['publish', 'watch'],
  uses: ['compact'],
  onlyTogether: true,
  atHighestRate: { compactions: '0.1', progress: '0.3' },
  ignores: (_, { offers }) => ({ compactions: !offers.includes('compact') && 'the system does not offer compact' }),
  create({ options, random, offers, concurrency }) {
    const compactions = offers?.includes('compact') === false ? 0 : options.compactions;
    const topics = Array.from({ length: Math.ceil(options.topics) }, (_, index): Topic => {
      const positions = Array.from({ length: Math.ceil(options.watchers) }, () => 1);
      return { name: `topic${index + 1}`, positions, revisions: [], latest: 0 };
    });
    const items = Array.from({ length: Math.ceil(options.items) }, (_, index) => `item${index + 1}`);
    let written = 0;
    /** How many more watches may stay open. Each takes a client. */
    let mayLast = Math.floor(concurrency / 3);
    /** The highest revision for which a compaction was requested. The history before it may be gone. */
    let compacted = 1;
    const compact = ({ name, revisions }: Topic) => {
      const revision = random.pick(revisions);
      compacted = Math.max(compacted, revision);
      return { f: 'compact', key: name, value: { revision } };
    };
    const publish = ({ name }: Topic) => {
      const changed = random.shuffle(items).slice(0, random.int(1, 3));
      const value = Object.fromEntries(
        changed.map((item): [string, Value] => [item, random.chance(0.3) ? null : ++written]),
      );
      return { f: 'publish', key: name, value };
    };
    const watch = ({ name, positions, revisions }: Topic) => {
      const watcher = random.int(0, positions.length - 1);
      const isRestart = revisions.length > 0 && random.chance(options.restarts);
      const from = isRestart ? random.pick(revisions) : (positions[watcher] ?? 1);
      const value = { from, watcher };
      const lifeMs = options.life > 0 ? Math.ceil(options.life * (1 - random.float() / 2)) : 0;
      const asksProgress = random.chance(options.progress);
      if (lifeMs > 0 && mayLast > 0) {
        mayLast--;
        return { f: 'watch', key: name, value: { ...value, lifeMs } };
      }
      return { f: 'watch', key: name, value: asksProgress ? { ...value, progress: true } : value };
    };
    return {
      next() {
        const topic = random.pick(topics);
        return mix(random, [
          [1 - options.watches - compactions, () => publish(topic)],
          [options.watches, () => watch(topic)],
          [topic.revisions.length > 0 ? compactions : 0, () => compact(topic)],
        ]);
      },
      learn({ f, key, value }, outcome) {
        if (f === 'watch' && lastingSchema.safeParse(value).success) mayLast++;
        const topic = topics.find(({ name }) => name === key);
        if (outcome.type !== 'ok' || topic === undefined) return;
        if (f === 'publish') {
          const { revision, changed } = publishedSchema.parse(outcome.value);
          // Deleting absent items changes nothing. The revision is then another update's, and may have no event in this topic.
          if (changed?.length !== 0) topic.latest = Math.max(topic.latest, revision);
          topic.revisions.push(revision);
          if (topic.revisions.length > REMEMBERED) topic.revisions.shift();
        }
        if (f !== 'watch') return;
        const { watcher } = fromSchema.extend({ watcher: z.number() }).parse(value);
        topic.positions[watcher] = watchedSchema.parse(outcome.value).next;
      },
      // Each final watch ends once it has received the last change.
      finalReads: () =>
        topics.flatMap(({ name, positions, latest }) =>
          positions.map((position, watcher) => {
            const from = Math.max(position, compacted);
            return { f: 'watch', key: name, value: { from, watcher, until: latest } };
          }),
        ),
      checkers: () => [watchedEvents()],
    };
  },
});
