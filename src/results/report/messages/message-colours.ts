import type { ColourName } from '../page/colours.js';
import type { Message } from './messages.js';

const COLOURS = ['node-1', 'node-2', 'node-3', 'node-4', 'node-5', 'node-6', 'node-7', 'ink', 'info', 'fail'] as const;

/** A colour for each type of these messages. */
export function messageColours(messages: readonly Message[]): ReadonlyMap<string, ColourName> {
  const types = [...new Set(messages.map(({ type }) => type))].sort();
  return new Map(types.map((type, index) => [type, COLOURS[index % COLOURS.length] ?? 'ink']));
}
