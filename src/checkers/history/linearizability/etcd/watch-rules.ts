import { firstIndexWhere } from '../../../../core/kernel/binary-search.js';
import { rangeIncludes } from '../../../models/etcd-requests.js';
import { Contradiction, catchContradiction, type WatchDelivery } from './contradiction.js';
import { byRevision, changeText, type RevisionFacts } from './facts.js';
import type { Watch, WatchEvent, WatchResponse } from './watch-records.js';

// The guarantees are those of https://etcd.io/docs/v3.6/learning/api_guarantees/#watch-apis, as etcd's tests judge them
// (tests/robustness/validate/watch.go).

/**
 * The rules that concern one watch alone: filter, ordered, unique, atomic and bookmarkable.
 *
 * @throws Contradiction
 */
export function checkWatchStream(watch: Watch): void {
  const { request, name } = watch;
  let last: { readonly revision: number; readonly response: WatchResponse; readonly by: WatchDelivery } | undefined;
  let progress: { readonly revision: number; readonly by: WatchDelivery } | undefined;
  const seen = new Map<string, WatchDelivery>();
  for (const response of watch.responses) {
    for (const event of response.events) {
      const { key, revision } = event;
      const by = deliveryOf(watch, response, event);
      const broken = (kind: string, but: string, other?: WatchDelivery) =>
        new Contradiction(`${name} received ${by.what}${but}`, [other, by], { kind: `watch-${kind}` });
      const twin = seen.get(`${revision} ${key}`);
      if (request && !rangeIncludes(request, key)) throw broken('filter', ', although it does not watch that key');
      if (request && revision < request.from)
        throw broken('resumable', ', which is before the start revision of the watch');
      if (last && revision < last.revision) throw broken('ordered', ` after revision ${last.revision}`, last.by);
      if (twin) throw broken('unique', ' twice', twin);
      if (request && revision === last?.revision && response !== last.response) {
        throw broken('atomic', ' separately from other events of that revision', last.by);
      }
      if (progress && revision <= progress.revision)
        throw broken('bookmarkable', ` after ${progress.by.what}`, progress.by);
      if (event.isCreate && event.value === undefined) throw broken('is-create', ' as the creation of the key');
      if (revision !== last?.revision) seen.clear();
      seen.set(`${revision} ${key}`, by);
      last = { revision, response, by };
    }
    const revision = response.progress;
    if (revision === undefined) continue;
    const by = deliveryOf(watch, response);
    const newer = [last, progress].find((each) => each !== undefined && each.revision > revision);
    if (newer) {
      const title = `${name} received ${by.what} after ${newer.by.what}`;
      throw new Contradiction(title, [newer.by, by], { kind: 'watch-bookmarkable' });
    }
    progress = { revision, by };
  }
}

/**
 * Adds the events to the facts, and checks that no watch skipped a change that a write, a read or another watch shows.
 *
 * @throws Contradiction
 */
export function addWatches(watches: readonly Watch[], facts: RevisionFacts): void {
  const each = (add: (event: WatchEvent, by: WatchDelivery, watch: Watch) => void) => {
    for (const watch of watches) {
      for (const response of watch.responses) {
        for (const event of response.events) add(event, deliveryOf(watch, response, event), watch);
      }
    }
  };
  const told = new Set<string>();
  each(({ key, revision, value, isCreate }, by) => {
    facts.changed(key, revision, value !== undefined, value, by);
    const exists = value === undefined || (isCreate === undefined ? undefined : !isCreate);
    const name = `${revision} ${exists} ${key}`;
    if (exists !== undefined && !told.has(name)) facts.of(key).presences.push({ revision: revision - 1, exists, by });
    told.add(name);
  });
  const wrong = catchContradiction(() =>
    each(({ previous, revision }, by, { request }) => {
      if (previous && request?.withPrevious) facts.found(previous, revision - 1, by);
    }),
  );
  if (wrong) {
    const title = `an event has a wrong previous value: ${wrong.title}`;
    throw new Contradiction(title, wrong.witnesses, { ...wrong.details, kind: 'watch-prev-kv' });
  }
  const changes = [...facts.byRevision.values()].flat().sort(byRevision);
  for (const watch of watches) {
    const { request } = watch;
    const deliveries = watch.responses.flatMap((response) => [
      ...response.events.map((event) => ({ revision: event.revision, response, event })),
      ...(response.progress === undefined ? [] : [{ revision: response.progress, response, event: undefined }]),
    ]);
    const [first] = deliveries;
    if (request === undefined || first === undefined) continue;
    const from = request.from > 0 ? request.from : first.revision + (first.event ? 0 : 1);
    const to = deliveries.at(-1)?.revision ?? 0;
    if (from > to) continue;
    facts.watch({ start: request.start, end: request.end, from, to });
    const received = new Set(deliveries.map(({ revision, event }) => event && `${revision} ${event.key}`));
    for (let index = firstIndexWhere(changes, ({ revision }) => revision >= from); index < changes.length; index++) {
      const { key, revision, put, value, by } = changes[index] as (typeof changes)[number];
      if (revision > to) break;
      if (!rangeIncludes(request, key) || received.has(`${revision} ${key}`)) continue;
      const at = firstIndexWhere(deliveries, (delivery) => delivery.revision >= revision);
      const around = deliveries.slice(Math.max(0, at - 1), at + 1);
      const guarantee = !deliveries[at]?.event ? 'bookmarkable' : at === 0 ? 'resumable' : 'reliable';
      throw new Contradiction(
        `${watch.name} skipped ${changeText(key, put, value?.is)} at revision ${revision}`,
        [by, ...around.map(({ response, event }) => deliveryOf(watch, response, event))],
        { key, kind: `watch-${guarantee}` },
      );
    }
  }
}

function deliveryOf({ process, call, name }: Watch, response: WatchResponse, event?: WatchEvent): WatchDelivery {
  return { process, call, atUs: response.atUs, watch: name, what: event ? eventText(event) : progressText(response) };
}

function progressText({ progress }: WatchResponse): string {
  return `a progress notification for revision ${progress}`;
}

function eventText({ key, revision, value, isCreate, previous }: WatchEvent): string {
  const before = previous
    ? ` (before: ${previous.value} at revision ${previous.revision})`
    : isCreate
      ? ' (new key)'
      : '';
  return `${changeText(key, value !== undefined, value)} at revision ${revision}${before}`;
}
