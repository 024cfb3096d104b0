import { fields, type Value } from '../../../../core/history/events.js';
import type { PairedOperation } from '../../../../core/history/pairing.js';
import type { Micros } from '../../../../core/kernel/units.js';
import {
  asList,
  asNumber,
  asText,
  type EtcdKeyValue,
  type OnUnsupported,
  prefixEnd,
  readStoredValue,
  type StoredValue,
  unsupportedFields,
} from '../../../models/etcd-requests.js';
import { unreadableError } from '../../../models/event-pairs.js';
import type { KeyRange } from './facts.js';

/** One record of a watch.json (etcd-io/etcd, tests/robustness/model/watch.go). */
export interface Watch {
  readonly process: number;
  readonly call: Micros;
  /** The watch's name in messages, such as "the watch of /pods/* from revision 7". */
  readonly name: string;
  /** Absent if the record has no request, or one with an unsupported field. */
  readonly request?: KeyRange & { readonly from: number; readonly withPrevious: boolean };
  readonly responses: readonly WatchResponse[];
}

export interface WatchResponse {
  readonly atUs: Micros;
  readonly events: readonly WatchEvent[];
  /** Set in a progress notification: all events up to this revision were delivered. */
  readonly progress?: number;
  readonly failed: boolean;
}

export interface WatchEvent {
  readonly key: string;
  readonly revision: number;
  /** Absent for a delete. */
  readonly value?: StoredValue;
  /** Absent in older reports. */
  readonly isCreate?: boolean;
  readonly previous?: EtcdKeyValue;
}

const REQUEST = ['Key', 'Revision', 'WithPrefix', 'WithProgressNotify', 'WithPrevKV'];
const RESPONSE = ['Events', 'IsProgressNotify', 'Revision', 'Time', 'Error'];
const EVENT = ['Type', 'Key', 'Value', 'Revision', 'IsCreate', 'PrevValue', 'Op'];

/** @param onUnused called with each field that is set but not supported */
export function readWatch({ invoke, completion }: PairedOperation, onUnused: OnUnsupported): Watch {
  const { Request: given, File: file } = fields(invoke.value);
  const asked = fields(given);
  const unsupported = unsupportedFields(asked, REQUEST);
  for (const field of unsupported) onUnused(`Request.${field}`);
  const start = asText(asked.Key);
  const from = Math.max(0, asNumber(asked.Revision));
  const isPrefix = asked.WithPrefix === true;
  const isKnown = given !== undefined && given !== null;
  const keys = isPrefix && start === '' ? 'all keys' : `${start}${isPrefix ? '*' : ''}`;
  const name = `${isKnown ? `the watch of ${keys}` : 'a watch'}${from > 0 ? ` from revision ${from}` : ''} (${asText(file)})`;
  const request = { start, end: isPrefix ? prefixEnd(start) : '', from, withPrevious: asked.WithPrevKV === true };
  const responses = asList(completion?.value).map((each): WatchResponse => {
    const response = fields(each);
    for (const field of unsupportedFields(response, RESPONSE)) onUnused(`Responses.${field}`);
    return {
      atUs: asNumber(response.Time) / 1000,
      events: asList(response.Events).map((event) => eventOf(event, invoke.timeUs, onUnused)),
      ...(response.IsProgressNotify === true && { progress: asNumber(response.Revision) }),
      failed: asText(response.Error) !== '',
    };
  });
  const isUsable = isKnown && unsupported.length === 0;
  return { process: invoke.process, call: invoke.timeUs, name, responses, ...(isUsable && { request }) };
}

function eventOf(value: Value, timeUs: Micros, onUnused: OnUnsupported): WatchEvent {
  const event = fields(value);
  for (const field of unsupportedFields(event, EVENT)) onUnused(`Events.${field}`);
  // Merge in `Op`, where the oldest reports keep the type, key and value.
  const { Type: type, Key, Value: held } = { ...event, ...fields(event.Op) };
  const put = type === 'put-operation' || type === 'put';
  if (!put && type !== 'delete-operation' && type !== 'delete') {
    throw unreadableError(timeUs, `etcd has no watch event ${JSON.stringify(type ?? null)}`);
  }
  const key = asText(Key);
  const { IsCreate: isCreate, PrevValue: before = null } = event;
  const { Value: was, ModRevision, Version } = fields(before);
  const previous = { key, value: readStoredValue(was), revision: asNumber(ModRevision), version: asNumber(Version) };
  return {
    key,
    revision: asNumber(event.Revision),
    ...(put && { value: readStoredValue(held) }),
    ...(typeof isCreate === 'boolean' && { isCreate }),
    ...(previous.revision > 0 && { previous }),
  };
}
