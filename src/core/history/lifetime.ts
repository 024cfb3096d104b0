import { isObject } from '../kernel/is-object.js';
import type { Operation } from './events.js';

/** For how long the operation is meant to stay open, as a watch may. Its timeout comes on top. Usually 0. */
export function lifetimeMsOf({ f, value }: Pick<Operation, 'f' | 'value'>): number {
  return f === 'watch' && isObject(value) && typeof value.lifeMs === 'number' ? value.lifeMs : 0;
}
