import { firstIndexWhere } from '../../../../core/kernel/binary-search.js';
import { appendTo, getOrAdd } from '../../../../core/kernel/maps.js';
import {
  type EtcdKeyValue,
  type EtcdRange,
  type EtcdResult,
  rangeIncludes,
  type StoredValue,
} from '../../../models/etcd-requests.js';
import { isWellFormed } from '../../../models/etcd-store.js';
import {
  Contradiction,
  describeWitness,
  type EtcdOperation,
  type FactSource,
  isWatchDelivery,
} from './contradiction.js';
import { executedTxnSteps, type RevisionOrder } from './revision-order.js';
import { type Write, writesOf } from './writes.js';

/** A put or delete of a key that surely happened at one revision. */
export interface KeyChange {
  readonly key: string;
  readonly revision: number;
  readonly put: boolean;
  readonly by: FactSource;
  /** Set if {@link by} is the acknowledged write itself. */
  readonly write?: Write;
  value?: { readonly is: StoredValue; readonly by: FactSource };
  version?: { readonly is: number; readonly by: FactSource };
  /** The latest revision at which a client saw the key still unchanged since this change, and who saw it. */
  seen: { readonly at: number; readonly by: FactSource };
}

/** Whether a key existed at a revision. */
export interface KeyPresence {
  readonly revision: number;
  readonly exists: boolean;
  readonly version?: number;
  readonly by: FactSource;
}

/** The keys from `start` up to but excluding `end`, or the key `start` if `end` is empty. */
export interface KeyRange {
  readonly start: string;
  readonly end: string;
}

/** The result of a range read that lists every key of the range that existed at a revision. */
interface Listing extends KeyRange {
  readonly revision: number;
  readonly found: readonly EtcdKeyValue[];
  readonly by: FactSource;
}

/** A span of revisions for which a watch has reported every change of these keys. */
export interface WatchedRevisions extends KeyRange {
  readonly from: number;
  to: number;
}

export interface KeyFacts {
  readonly byRevision: Map<number, KeyChange>;
  /** Ascending. Filled by {@link RevisionFacts.compare}. */
  changes: readonly KeyChange[];
  readonly presences: KeyPresence[];
  /** Whether any answer or condition depends on the key's version. */
  counted: boolean;
}

/**
 * Collects what answers and watch events prove about each key at each revision. For example, a read at revision 9
 * returns a value with modification revision 7. Then the key was put at revision 7 and not changed at 8 or 9, whoever
 * wrote it.
 */
export class RevisionFacts {
  readonly keys = new Map<string, KeyFacts>();
  readonly byRevision = new Map<number, KeyChange[]>();
  private readonly listings: Listing[] = [];
  /**
   * For each watched range of keys: the spans of revisions that watches cover. {@link compare} sorts and merges them.
   */
  private readonly watched = new Map<string, WatchedRevisions[]>();

  /** @throws Contradiction if an answer contradicts a write or another answer */
  constructor(private readonly order: RevisionOrder) {
    for (const { maker, revision } of order.revisions) if (maker) this.addWrites(maker, revision);
    for (const { maker, others, unclear, revision } of order.revisions) {
      if (maker) this.addAnswer(maker, revision - 1);
      for (const each of others) if (!unclear.includes(each)) this.addAnswer(each, revision);
    }
    for (const { input } of [...order.timedOut, ...order.revisions.flatMap(({ unclear }) => unclear)]) {
      if (input.f === 'txn') for (const { key, version } of input.conditions) this.of(key).counted ||= version !== 0;
    }
  }

  of(key: string): KeyFacts {
    return getOrAdd(this.keys, key, () => ({ byRevision: new Map(), changes: [], presences: [], counted: false }));
  }

  /** Records a change of a key, witnessed by `by`. @throws Contradiction */
  changed(key: string, revision: number, put: boolean, value: StoredValue | undefined, by: FactSource): KeyChange {
    const shown = () => `${witnessSawPhrase(by)} ${changeText(key, put, value)} at revision ${revision}`;
    let change = this.of(key).byRevision.get(revision);
    if (change === undefined) {
      const maker = this.order.at(revision)?.maker;
      if (revision < 2) throw new Contradiction(`${shown()}, but the first write creates revision 2`, [by], { key });
      if (maker) throw new Contradiction(`${shown()}, but that revision did not change ${key}`, [maker, by], { key });
      change = this.add({ key, revision, put, by, seen: { at: revision, by } });
    }
    if (change.put !== put || (value !== undefined && value !== (change.value?.is ?? value))) {
      const other = change.value?.by ?? change.by;
      const real = changeText(key, change.put, change.value?.is);
      const but = change.write
        ? `${describeWitness(other)} created that revision with ${real}`
        : `${witnessSawPhrase(other)} ${real} at that revision`;
      throw new Contradiction(`${shown()}, but ${but}`, [other, by], { key });
    }
    if (value !== undefined) change.value ??= { is: value, by };
    return change;
  }

  /** Notes that `by` found a key at a revision. @throws Contradiction */
  found({ key, value, revision, version }: EtcdKeyValue, at: number, by: FactSource): void {
    if (revision > at) {
      const title = `${witnessSawPhrase(by)} ${key} at revision ${at}, but with the later mod revision ${revision}`;
      throw new Contradiction(title, [by], { key });
    }
    const change = this.changed(key, revision, true, value, by);
    if (at > change.seen.at) change.seen = { at, by };
    if (version === 0) return;
    this.of(key).counted = true;
    change.version ??= { is: version, by };
    if (change.version.is === version) return;
    throw new Contradiction(
      `${witnessSawPhrase(by)} ${key} with version ${version}, but ${witnessSawPhrase(change.version.by)} version ${change.version.is} for the same mod revision ${revision}`,
      [change.version.by, by],
      { key },
    );
  }

  watch(span: WatchedRevisions): void {
    const name = JSON.stringify([span.start, span.end]);
    appendTo(this.watched, name, { ...span });
  }

  /**
   * Called once, after the last fact.
   *
   * @throws Contradiction if a key was found with a value that was gone by then, or was missing while it had one
   */
  compare(): void {
    this.listings.sort(byRevision);
    for (const [name, spans] of this.watched) this.watched.set(name, merged(spans));
    for (const [key, facts] of this.keys) {
      facts.changes = [...facts.byRevision.values()].sort(byRevision);
      facts.presences.sort(byRevision);
      for (const [index, { revision, value, seen, by, put }] of facts.changes.entries()) {
        const next = facts.changes[index + 1];
        const held = `${key}${value ? `=${value.is}` : ''} (written at revision ${revision})`;
        if (next !== undefined && next.revision <= seen.at) {
          throw new Contradiction(
            `${witnessSawPhrase(seen.by)} ${held} at revision ${seen.at}, but ${key} was ${next.put ? 'put again' : 'deleted'} at revision ${next.revision}`,
            [by, next.by, seen.by],
            { key },
          );
        }
        const missing = put ? this.missingFromList(key, revision, seen.at) : undefined;
        if (missing === undefined) continue;
        throw new Contradiction(
          `${describeWitness(missing.by)} did not find ${key} at revision ${missing.revision}, but the store held ${held} then`,
          [by, missing.by, seen.by],
          { key },
        );
      }
    }
  }

  /** Finds the first {@link Listing} with a revision from `from` to `to` that lacks the key. */
  missingFromList(key: string, from: number, to: number): KeyPresence | undefined {
    const { listings } = this;
    for (let at = firstIndexWhere(listings, ({ revision }) => revision >= from); at < listings.length; at++) {
      const listing = listings[at] as Listing;
      const { revision, found, by } = listing;
      if (revision > to) break;
      if (rangeIncludes(listing, key) && found[firstIndexWhere(found, (each) => each.key >= key)]?.key !== key) {
        return { revision, exists: false, by };
      }
    }
    return undefined;
  }

  /** The last known change of a key up to a revision. */
  lastChange(key: string, revision: number): KeyChange | undefined {
    const { changes } = this.of(key);
    return changes[firstIndexWhere(changes, (each) => each.revision > revision) - 1];
  }

  /** Whether all changes of the key from revision `from` to revision `to` are certain to be known. */
  isKnown(key: string, from: number, to: number): boolean {
    if ((this.lastChange(key, from)?.seen.at ?? 0) >= to) return true;
    for (const spans of this.watched.values()) {
      if (!rangeIncludes(spans[0] as WatchedRevisions, key)) continue;
      if ((spans[firstIndexWhere(spans, (each) => each.to >= to)]?.from ?? Number.POSITIVE_INFINITY) <= from)
        return true;
    }
    return false;
  }

  private add(change: KeyChange): KeyChange {
    this.of(change.key).byRevision.set(change.revision, change);
    appendTo(this.byRevision, change.revision, change);
    return change;
  }

  private addWrites(by: EtcdOperation, revision: number): void {
    const results = by.output?.txn?.results ?? [];
    const done = executedTxnSteps(by).filter(
      ({ kind }, index) => kind !== 'delete' || (results[index]?.deleted ?? 0) > 0,
    );
    for (const write of writesOf(done)) {
      const put = write.puts > 0;
      const value = put && { value: { is: write.value, by } };
      this.add({ key: write.key, revision, put, by, write, seen: { at: revision, by }, ...value });
    }
  }

  /** @param at the store's revision just before the request executed */
  private addAnswer(by: EtcdOperation, at: number): void {
    const { input, output } = by;
    if (input.f !== 'txn') return;
    if (output?.past !== undefined) {
      if (input.asOf > at) {
        throw new Contradiction(
          `${describeWitness(by)} read revision ${input.asOf}, but the store was at revision ${at}`,
          [by],
        );
      }
      this.addRange(input.then[0] as EtcdRange, output.past, input.asOf, by, new Set());
    }
    if (output?.txn === undefined) return;
    const { failure, results } = output.txn;
    const steps = executedTxnSteps(by);
    if (results.length !== steps.length) {
      throw new Contradiction(
        `the answer to ${describeWitness(by)} has ${results.length} results for ${steps.length} steps`,
        [by],
      );
    }
    for (const { key, revision, version } of input.conditions) {
      const facts = this.of(key);
      facts.counted ||= version !== 0;
      if (failure && (input.conditions.length > 1 || revision !== 0 || version !== 0)) continue;
      if (version !== 0) facts.presences.push({ revision: at, exists: true, version, by });
      else if (revision === 0) facts.presences.push({ revision: at, exists: failure, by });
      else this.found({ key, revision, version: 0 }, at, by);
    }
    const written = new Set<string>();
    for (const [index, step] of steps.entries()) {
      const result = results[index] as EtcdResult;
      if (step.kind === 'range') this.addRange(step, result, at, by, written);
      else {
        if (step.kind === 'delete' && !written.has(step.key)) {
          this.of(step.key).presences.push({ revision: at, exists: result.deleted > 0, by });
        }
        written.add(step.key);
      }
    }
  }

  /**
   * @param written keys that an earlier step of the same transaction wrote. Their results say nothing about revision
   *   `at`.
   */
  private addRange(
    range: EtcdRange,
    result: EtcdResult,
    at: number,
    by: FactSource,
    written: ReadonlySet<string>,
  ): void {
    const { start, end, wants } = range;
    const { found, count } = result;
    if (wants === 'unclear') return;
    if (!isWellFormed(range, result)) {
      const title = `the answer to ${describeWitness(by)} does not match the requested range: the keys, their order or their count are wrong`;
      throw new Contradiction(title, [by]);
    }
    for (const each of found) {
      if (written.has(each.key)) this.of(each.key).counted ||= each.version !== 0;
      else this.found(each, at, by);
    }
    if ([...written].some((key) => rangeIncludes(range, key))) return;
    if (end === '') {
      if (found.length === 0) this.of(start).presences.push({ revision: at, exists: count > 0, by });
    } else if (found.length === count) this.listings.push({ start, end, revision: at, found, by });
    else if (found.length > 0) {
      this.listings.push({ start, end: `${found.at(-1)?.key}\0`, revision: at, found, by });
    }
  }
}

/** Begins a sentence about a witness, such as "process 3 saw" or "the watch of a reported". */
export function witnessSawPhrase(by: FactSource): string {
  return `${describeWitness(by)} ${isWatchDelivery(by) ? 'reported' : 'saw'}`;
}

/** Describes a change, such as "put(a, 1)" or "delete(a)". */
export function changeText(key: string, put: boolean, value: StoredValue | undefined): string {
  return put ? `put(${key}${value === undefined ? '' : `, ${value}`})` : `delete(${key})`;
}

export function byRevision(left: { readonly revision: number }, right: { readonly revision: number }): number {
  return left.revision - right.revision;
}

function merged(spans: readonly WatchedRevisions[]): WatchedRevisions[] {
  const result: WatchedRevisions[] = [];
  for (const span of spans.toSorted((left, right) => left.from - right.from)) {
    const last = result.at(-1);
    if (last !== undefined && span.from <= last.to + 1) last.to = Math.max(last.to, span.to);
    else result.push(span);
  }
  return result;
}
