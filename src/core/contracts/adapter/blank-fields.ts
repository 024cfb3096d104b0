import { isObject } from '../../kernel/is-object.js';
import type { System } from '../system.js';
import { withComparableValues } from './status-values.js';

/** Typed languages write null or an empty text for what they do not know. */
export function withoutBlanks(value: unknown): unknown {
  if (!isObject(value)) return value;
  const fields = Object.entries(value);
  const known = fields.filter(([, each]) => each !== null && each !== '');
  return known.length < fields.length ? Object.fromEntries(known) : value;
}

/** The system with a `status` that leaves out its blank fields, so that `leader: ''` means no leader, and has comparable values. */
export function withoutBlankStatus(system: System): System {
  if (system.lacksStatus) return system;
  const status: System['status'] = async (...args) => {
    const given = await system.status(...args);
    return withComparableValues(withoutBlanks(given)) as typeof given;
  };
  return { ...system, status };
}
