import { isObject } from '../../../core/kernel/is-object.js';
import { FORMATS } from '../formats.js';
import { withoutOlderSwitches } from './options.js';

/** People edit schedules, so this works on the JSON, and today's schema then names their mistakes. */
export function upgradeSchedule(json: unknown): unknown {
  return isObject(json) && json.format === 1 ? withoutOlderSwitches({ ...json, format: FORMATS.schedule }) : json;
}
