import type { Random } from 'assay/plugin';
import { type CanonicalJson, effectOf, keyValueService } from './key-value.js';
import type { Service } from './service.js';

const KEPT_STATES = 32;

/**
 * A sequentially consistent store. A request is first tried on a random state that is no older than the last one its
 * sender saw. If it changes nothing there, that result is returned. Otherwise it is applied to the newest state.
 */
export function seqKv(random: Random): Service {
  const values = new Map<CanonicalJson, CanonicalJson>();
  /** The undo log between the retained states, oldest first: each step has its key's previous value. */
  const steps: { readonly key: CanonicalJson; readonly before: CanonicalJson | undefined }[] = [];
  const lastStates = new Map<string, number>();
  let newest = 0;

  return keyValueService((request, src) => {
    const { key } = request;
    const current = values.get(key);
    const oldest = newest - steps.length;
    const state = random.int(Math.max(oldest, lastStates.get(src) ?? 0), newest);
    const nextStep = steps.find((step, index) => oldest + index >= state && step.key === key);
    const then = nextStep === undefined ? current : nextStep.before;

    const tried = effectOf(request, then);
    if (tried.written === undefined || tried.written === then) {
      lastStates.set(src, state);
      return tried.answer;
    }

    // Apply the request to the newest state. As in Maelstrom, this creates a new state even if the request fails there.
    const { answer, written } = effectOf(request, current);
    if (written !== undefined) values.set(key, written);
    steps.push({ key, before: current });
    if (steps.length === KEPT_STATES) steps.shift();
    lastStates.set(src, ++newest);
    return answer;
  });
}
