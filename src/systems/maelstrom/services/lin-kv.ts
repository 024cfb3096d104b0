import { type CanonicalJson, effectOf, keyValueService } from './key-value.js';
import type { Service } from './service.js';

/** A linearizable store: every request runs against the newest state. */
export function linKv(): Service {
  const values = new Map<CanonicalJson, CanonicalJson>();
  return keyValueService((request) => {
    const { answer, written } = effectOf(request, values.get(request.key));
    if (written !== undefined) values.set(request.key, written);
    return answer;
  });
}
