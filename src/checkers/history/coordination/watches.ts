import { z } from 'zod';
import type { Checker, CheckResult } from '../../../core/contracts/checker.js';
import { claim } from '../../../core/contracts/property.js';
import { OF_CLIENTS } from '../../../core/contracts/property-catalogue.js';
import type { InvokeEvent, Phase, RunEvent } from '../../../core/history/events.js';
import type { PairedOperation } from '../../../core/history/pairing.js';
import { firstIndexWhere } from '../../../core/kernel/binary-search.js';
import { count, grouped } from '../../../core/kernel/count.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { showTime } from '../../../core/kernel/units.js';
import { type DescribedOperation, StepChecker } from './story.js';

const publishSchema = z.record(z.string(), z.number().nullable());
const publishedSchema = z.object({ revision: z.number(), changed: z.array(z.string()) });
const fromSchema = z.object({ from: z.number(), progress: z.boolean().optional() });
const compactSchema = z.object({ revision: z.number() });
const watchedSchema = z.object({
  events: z.array(
    z.object({ revision: z.number(), item: z.string(), value: z.union([z.number(), z.string()]).nullable() }),
  ),
  next: z.number(),
  progress: z.number().optional(),
  compacted: z.number().optional(),
});
type Event = z.output<typeof watchedSchema>['events'][number];

/**
 * Checks what watchers of changing topics receive: every change once, in the order of revisions, without gaps, also when a
 * watch continues from a revision at another node. A watch from a compacted revision must say so.
 *
 * It compares the events with the revisions of the writes, and with the events of other watchers. Values are unique. The
 * operations, whose `key` is the topic:
 *
 * | `f` | value | answer |
 * | --- | --- | --- |
 * | `publish` | `{ ITEM: NUMBER, … }`, all in one revision; null deletes the item | `{ revision, changed: [ITEM, …] }` |
 * | `watch` | `{ from: REVISION }` | `{ events: [{ revision, item, value }, …], next }`: all events before the revision `next`; `compacted: REVISION` if the events before that are gone; `progress: REVISION` if a progress notification ended the watch |
 * | `compact` | `{ revision }` | |
 */
export function watchedEvents(): Checker {
  return new WatchedEventsChecker();
}

/** What is known about the changes of one revision. */
interface Change {
  /** The values by item; null: deleted. */
  readonly items: Map<string, number | null>;
  /**
   * How the change is known: from its write if that was acknowledged, otherwise from the first watch that delivered one
   * of its events.
   */
  source: DescribedOperation;
  isAcknowledged: boolean;
}

/** A completed watch. At the end of the run it is checked for skipped events. */
interface Watch {
  readonly from: number;
  readonly next: number;
  readonly events: readonly Event[];
  readonly step: DescribedOperation;
}

interface Topic {
  readonly changes: Map<number, Change>;
  readonly watches: Watch[];
  /** Values that were written, each with whether the write surely failed. */
  readonly written: Map<number, { failed: boolean }>;
  /** The first revision that no final watch has reached. */
  reached: number;
}

class WatchedEventsChecker extends StepChecker {
  readonly name = 'watched-events';
  private readonly topics = new Map<string, Topic>();
  /** For each revision, the first request to compact the history up to that revision. */
  private readonly compactions = new Map<number, InvokeEvent>();
  private readonly counts = { written: 0, watches: 0, events: 0, compactions: 0, compacted: 0 };
  /** The watches that asked for a progress notification and succeeded, and those of them that got one. */
  private readonly progress = { progressRequests: 0, progressAnswers: 0 };
  private phase: Phase | undefined;

  override observe(event: RunEvent): void {
    if (event.kind === 'phase') this.phase = event.phase;
    super.observe(event);
  }

  conclude(): CheckResult {
    for (const topic of this.topics.values()) this.findGaps(topic);
    const { written, watches, events } = this.counts;
    const unseen = [...this.topics].filter(([, topic]) => lastOf(topic) >= topic.reached).map(([name]) => name);
    const unknownReason =
      written === 0 || events === 0
        ? 'No watch delivered an event, so there is nothing to check.'
        : unseen.length > 0
          ? `At the end of the run, no watch of ${unseen.join(', ')} delivered the last events. Those events may be lost or late.`
          : undefined;
    const { progressRequests, progressAnswers } = this.progress;
    const answered =
      progressRequests > 0
        ? ` The cluster answered ${grouped(progressAnswers)} of ${count(progressRequests, 'progress request')}${progressAnswers === 0 ? ', so no notification was checked' : ''}.`
        : '';
    return this.result(
      'Wrong events',
      claim(OF_CLIENTS.watches, events, 'event'),
      { ...this.counts, ...(progressRequests > 0 && this.progress) },
      {
        verdict: unknownReason === undefined ? 'valid' : 'unknown',
        // If watches and writes succeeded, the silence may be a bug.
        ...((written === 0 || watches === 0) && unknownReason !== undefined && { reason: 'thin-evidence' }),
        // Each event that came was judged. Those that did not come are a matter of liveness.
        ...(unknownReason !== undefined && { isSafety: false }),
        summary:
          unknownReason ??
          `${count(watches, 'watch', 'watches')} delivered ${count(events, 'event')} from ${count(written, 'write')}, each event once, in order and without gaps.${answered}`,
      },
    );
  }

  protected begin(invoke: InvokeEvent): void {
    const { f, key = '', value } = invoke;
    if (f === 'compact') {
      const { revision } = compactSchema.parse(value);
      if (!this.compactions.has(revision)) this.compactions.set(revision, invoke);
    }
    if (f !== 'publish') return;
    const { written } = this.topic(key);
    for (const each of Object.values(publishSchema.parse(value)))
      if (each !== null) written.set(each, { failed: false });
  }

  protected end(pair: Required<PairedOperation>): void {
    const { invoke, completion } = pair;
    const topic = this.topic(invoke.key ?? '');
    if (invoke.f === 'publish' && completion.kind === 'fail') {
      for (const value of Object.values(publishSchema.parse(invoke.value))) {
        if (value !== null) topic.written.set(value, { failed: true });
      }
    }
    if (completion.kind !== 'ok') return;
    if (invoke.f === 'publish') this.published(topic, pair);
    if (invoke.f === 'compact') this.counts.compactions++;
    if (invoke.f === 'watch') this.watched(topic, pair);
  }

  private published(topic: Topic, pair: Required<PairedOperation>): void {
    this.counts.written++;
    const asked = publishSchema.parse(pair.invoke.value);
    const { revision, changed } = publishedSchema.parse(pair.completion.value);
    if (changed.length === 0) return;
    const items = new Map(changed.map((item) => [item, asked[item] ?? null]));
    const step = { ...pair, text: `changed the topic in revision ${revision}: ${showItems(items)}` };
    const known = topic.changes.get(revision);
    const wrong = [...(known?.items ?? [])].find(([item, value]) => items.get(item) !== value);
    if (known && wrong) {
      const { kind, title } = wrongEvent(revision, ...wrong);
      if (known.isAcknowledged) {
        const shared = `got revision ${revision}, but so did another update, by process ${known.source.invoke.process}`;
        this.report(kind, shared, step, [known.source], ['Two updates must not get the same revision.']);
      } else this.report(kind, title, known.source, [step]);
    }
    topic.changes.set(revision, { items, source: step, isAcknowledged: true });
  }

  private watched(topic: Topic, pair: Required<PairedOperation>): void {
    const { from, progress: asksProgress } = fromSchema.parse(pair.invoke.value);
    const { events, next, compacted, progress } = watchedSchema.parse(pair.completion.value);
    this.counts.watches++;
    if (asksProgress && compacted === undefined) {
      this.progress.progressRequests++;
      if (progress !== undefined) this.progress.progressAnswers++;
    }
    this.counts.events += events.length;
    const range = events.length === 0 ? 'no event' : `${count(events.length, 'event')} up to revision ${next - 1}`;
    const step = { ...pair, text: `watched from revision ${from} and received ${range}` };
    if (compacted !== undefined) this.requireCompaction(compacted, from, step);
    if (progress !== undefined) this.requireProgress(progress, events.at(-1)?.revision ?? from - 1, step);
    const violation = disorderOf(events, from) ?? this.learn(topic, events, step);
    if (violation) {
      // Do not check this watch for gaps: they would only report the same violation again.
      this.report(violation.kind, violation.title, step, violation.source ? [violation.source] : []);
      return;
    }
    // A watch that hit a compaction covers revisions only up to its last event: later events were compacted away.
    const covered = compacted === undefined ? next : (events.at(-1)?.revision ?? from - 1) + 1;
    topic.watches.push({ from, next: covered, events, step });
    if (this.phase === 'final') topic.reached = Math.max(topic.reached, next);
  }

  /** A client resumes after a progress notification, so one that goes back makes it receive events twice. */
  private requireProgress(progress: number, reached: number, step: DescribedOperation): void {
    const title = `was notified of progress up to revision ${progress}, although it had reached revision ${reached}`;
    if (progress < reached) this.report('old-progress', title, step, []);
  }

  /** Checks a watch's claim that a revision was compacted. It is valid only if a client requested that compaction. */
  private requireCompaction(compacted: number, from: number, step: DescribedOperation): void {
    this.counts.compacted++;
    if (from < compacted && this.compactions.has(compacted)) return;
    const title = `was told that revision ${from} was removed by a compaction at revision ${compacted}, but ${from < compacted ? 'no client had requested that compaction' : `that compaction keeps revision ${from}`}`;
    this.report('false-compaction', title, step, []);
  }

  /**
   * Compares events with the writes of their revisions, and remembers those whose write was not acknowledged. Returns the
   * first violation.
   */
  private learn(topic: Topic, events: readonly Event[], step: DescribedOperation): Violation | undefined {
    for (const { revision, item, value } of events) {
      if (typeof value === 'string') return wrongEvent(revision, item, value);
      const change = topic.changes.get(revision);
      if (change?.items.has(item) ? change.items.get(item) !== value : change?.isAcknowledged) {
        return { ...wrongEvent(revision, item, value), source: change?.source };
      }
      const write = value === null ? { failed: false } : topic.written.get(value);
      if (write === undefined || write.failed) {
        const why = write ? 'whose write had failed' : 'which no client had written';
        return { kind: 'unknown-event', title: `received ${item} = ${value} (revision ${revision}), ${why}` };
      }
      if (change) change.items.set(item, value);
      else topic.changes.set(revision, { items: new Map([[item, value]]), source: step, isAcknowledged: false });
    }
    return undefined;
  }

  /**
   * Looks for events that a watch skipped. An event was skipped if the watch delivered a later one, or if its `next`
   * revision is past the event.
   */
  private findGaps(topic: Topic): void {
    const changes = [...topic.changes].sort(([left], [right]) => left - right);
    const firstFrom = (from: number) => firstIndexWhere(changes, ([revision]) => revision >= from);
    for (const { from, next, events, step } of topic.watches) {
      const received = new Set(events.map(({ revision, item }) => `${revision} ${item}`));
      const missing = changes
        .slice(firstFrom(from), firstFrom(next))
        .flatMap(([revision, { items, source }]) =>
          [...items].map(([item, value]) => ({ revision, item, value, source })),
        )
        .filter(({ revision, item }) => !received.has(`${revision} ${item}`));
      const [first] = missing;
      if (first === undefined) continue;
      const { revision, item, value, source } = first;
      const others = missing.length > 1 ? ` and ${count(missing.length - 1, 'other event')}` : '';
      const last = events.at(-1)?.revision ?? 0;
      const proof =
        last >= revision
          ? `it received revision ${last}`
          : `was told that it had received all events before revision ${next}`;
      const title = `never received the event that ${showItem(item, value)} in revision ${revision}${others}, but ${proof}`;
      const compaction = this.compactions.get(revision);
      const because = compaction
        ? [
            `At ${showTime(compaction.timeUs)}, a client asked the server to delete the history before revision ${revision}. Revision ${revision} itself must remain.`,
          ]
        : [];
      this.report('lost-event', title, step, [source], because);
    }
  }

  private topic(key: string): Topic {
    return getOrAdd(this.topics, key, () => ({ changes: new Map(), watches: [], written: new Map(), reached: 0 }));
  }

  protected titleOf(what: string, { invoke, completion }: DescribedOperation): string {
    const { process, key = 'the topic' } = invoke;
    const did = invoke.f === 'publish' ? `updated ${key} at` : `watched ${key} until`;
    return `process ${process}, which ${did} ${showTime(completion.timeUs)}, ${what}`;
  }
}

interface Violation {
  readonly kind: string;
  readonly title: string;
  /** Another operation that proves the violation. */
  readonly source?: DescribedOperation | undefined;
}

/** Finds an event that was delivered twice, out of order, or from before the revision `from`. */
function disorderOf(events: readonly Event[], from: number): Violation | undefined {
  const seen = new Set<string>();
  let last = from;
  for (const { revision, item } of events) {
    const event = `${revision} ${item}`;
    const title = `received revision ${revision} of ${item}`;
    if (seen.has(event)) return { kind: 'repeated-event', title: `${title} twice` };
    if (revision < from) return { kind: 'old-event', title: `${title}, although it watched from revision ${from}` };
    if (revision < last) return { kind: 'event-order', title: `${title} after revision ${last}` };
    seen.add(event);
    last = revision;
  }
  return undefined;
}

function wrongEvent(revision: number, item: string, value: Event['value']): Violation {
  const title = `received an event that ${showItem(item, value)} in revision ${revision}, but that revision changed something else`;
  return { kind: 'wrong-event', title };
}

/** The last revision that surely changed the topic; -1 if there is none. */
function lastOf({ changes }: Topic): number {
  let last = -1;
  for (const [revision, { isAcknowledged }] of changes) if (isAcknowledged) last = Math.max(last, revision);
  return last;
}

/** "a was set to 17, b was deleted" */
function showItems(items: ReadonlyMap<string, number | null>): string {
  return [...items].map(([item, value]) => showItem(item, value)).join(', ');
}

function showItem(item: string, value: Event['value']): string {
  return value === null ? `${item} was deleted` : `${item} was set to ${value}`;
}
