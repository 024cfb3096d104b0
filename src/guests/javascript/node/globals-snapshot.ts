import { EventEmitter } from 'node:events';
import { createRequire } from 'node:module';
import { getDefaultHighWaterMark, setDefaultHighWaterMark } from 'node:stream';
import { inspect } from 'node:util';

/** Loads Node's own modules, when a guest first needs them. */
const load = createRequire(import.meta.url);

// Captured now, because a guest may replace them.
const { ownKeys, getOwnPropertyDescriptor, defineProperty, deleteProperty, isExtensible } = Reflect;
const { is } = Object;

/** How deep to record properties: from a module to its classes, their prototypes and their methods. */
const DEPTH = 2;

type Properties = Map<PropertyKey, PropertyDescriptor>;

const originals = new Map<object, Properties>();

/** Loads one of Node's own modules. A guest's changes to it are undone before the next guest runs. */
export function nodeModule<T = Record<string, unknown>>(name: string): T {
  const module = load(`node:${name}`);
  remember(module, DEPTH);
  return module;
}

/**
 * Saves and restores the global objects of a worker, which its processes use one after another. A `vm` context per
 * process would be simpler, but the errors, arrays and promises from Node's modules would then belong to another
 * context, and `instanceof` would fail.
 */
export class GlobalsSnapshot {
  private readonly settings = {
    listeners: EventEmitter.defaultMaxListeners,
    captures: EventEmitter.captureRejections,
    marks: [getDefaultHighWaterMark(false), getDefaultHighWaterMark(true)] as const,
    inspect: { ...inspect.defaultOptions },
  };

  constructor() {
    // Turn off buffer pooling: a pool's leftover bytes and a buffer's offset in it depend on earlier processes.
    Buffer.poolSize = 0;
    Object.assign(Buffer, { allocUnsafe: (size: number) => Buffer.alloc(size) });
    Object.assign(Buffer, { allocUnsafeSlow: Buffer.allocUnsafe });
    // Skip the real `process` and `console`: guests get their own, and the real ones must not be reset.
    for (const own of [process, console]) originals.set(own, new Map());
    remember(globalThis, DEPTH);
    for (const hidden of [Buffer, Object.getPrototypeOf(Uint8Array), AbortSignal, Event]) remember(hidden, 1);
    for (const own of [process, console]) originals.delete(own);
    for (const name of ['events', 'stream', 'util']) nodeModule(name);
  }

  /** @returns false if something cannot be undone, such as a frozen prototype */
  restore(): boolean {
    for (const [object, properties] of originals) if (!restore(object, properties)) return false;
    const { listeners, captures, marks } = this.settings;
    EventEmitter.defaultMaxListeners = listeners;
    EventEmitter.captureRejections = captures;
    setDefaultHighWaterMark(false, marks[0]);
    setDefaultHighWaterMark(true, marks[1]);
    inspect.defaultOptions = this.settings.inspect;
    return true;
  }
}

function remember(object: unknown, depth: number): void {
  if (Object(object) !== object || originals.has(object as object) || !isExtensible(object as object)) return;
  const keys = ownKeys(object as object);
  const properties: Properties = new Map(
    keys.map((key) => [key, getOwnPropertyDescriptor(object as object, key) ?? {}]),
  );
  originals.set(object as object, properties);
  for (const [key, { value }] of properties) {
    const isMethod = typeof value === 'function' && !/^[A-Z]/.test(String(key));
    if (key === 'prototype') remember(value, 0);
    else if (depth > 0 && !isMethod && typeof key === 'string' && key !== 'globalAgent') remember(value, depth - 1);
  }
}

function restore(object: object, properties: Properties): boolean {
  for (const key of ownKeys(object)) {
    // Tolerate the `undici` key, which Node adds when it first loads `Response`.
    if (!properties.has(key) && !deleteProperty(object, key) && !String(key).includes('undici')) return false;
  }
  for (const [key, was] of properties) {
    const now = getOwnPropertyDescriptor(object, key);
    const isSame = now && is(now.value, was.value) && now.get === was.get && now.writable === was.writable;
    if (!isSame && !defineProperty(object, key, was)) return false;
  }
  return isExtensible(object);
}
