import type { Search } from '../search.js';
import type { FollowUp, Source } from '../source.js';

/** Repeats the runs of real servers whose slow service may be due to an overloaded machine. Alone, that is no excuse. */
export function repeatsAlone({ drawer }: Search): Source | undefined {
  if (drawer.kind !== 'realServers') return undefined;
  const excused: FollowUp[] = [];
  return {
    followUp: async () => excused.shift(),
    learn({ number }, _plan, [{ doubt, options }]) {
      if (doubt?.reason === 'overloaded') excused.push({ title: `run ${number}, alone`, number, options, alone: true });
    },
  };
}
