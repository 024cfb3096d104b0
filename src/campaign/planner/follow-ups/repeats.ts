import type { RunOptions } from '../../../results/store/run-record.js';
import type { Search } from '../search.js';
import type { Source } from '../source.js';

/** Repeats the runs of real servers whose slow service may be due to an overloaded machine. Alone, that is no excuse. */
export function repeatsAlone({ drawer }: Search): Source | undefined {
  if (drawer.kind !== 'realServers') return undefined;
  const excused: RunOptions[] = [];
  return {
    next() {
      const options = excused.shift();
      return options && { options, alone: true };
    },
    learn(_turn, _plan, [run]) {
      if (run.doubt?.reason === 'overloaded') excused.push(run.options);
    },
  };
}
