import type { PairedOperation } from '../../../core/history/pairing.js';
import { count, enumerated } from '../../../core/kernel/count.js';
import { getOrAdd } from '../../../core/kernel/maps.js';

/** Such a failure says nothing about the object. */
const OF_CLUSTER = /conn|leader|quorum|unavailable|unreachable|timeout|timed out|^status [35]/i;

/** What Assay's clients say of an operation that got no answer, or none that they understood. */
const OF_ASSAY =
  /no answer within|did not execute it: |, from status \d+: |, after the answer "|the answer exceeds|socket hang up|^not sent: |^the (client|cluster) |^there is no node |has no address/;

const MOST = { kept: 100, named: 3 } as const;

/** Collects the failures that look like answers of the object, but that a user's model does not list as `refusals`. */
export class UnjudgedRefusals {
  private readonly kinds = new Set<string>();
  private readonly errors = new Map<string, { readonly kinds: Set<string>; times: number }>();

  constructor(private readonly listed: readonly string[] = []) {}

  observe({ invoke: { f }, completion }: PairedOperation): void {
    this.kinds.add(f);
    const error = completion?.kind === 'fail' && completion.error;
    if (!error || this.listed.includes(error) || OF_CLUSTER.test(error) || OF_ASSAY.test(error)) return;
    if (this.errors.size >= MOST.kept && !this.errors.has(error)) return;
    const seen = getOrAdd(this.errors, error, () => ({ kinds: new Set<string>(), times: 0 }));
    seen.kinds.add(f);
    seen.times++;
  }

  warning(): string | undefined {
    const named = [...this.errors]
      // An error that strikes several kinds of operations, and spares none, is one of the cluster too.
      .filter(([, { kinds }]) => kinds.size < Math.max(3, this.kinds.size))
      .sort(([, one], [, other]) => other.times - one.times)
      .slice(0, MOST.named)
      .map(([error, { times }]) => `"${error}" (${count(times, 'time')})`);
    if (named.length === 0) return undefined;
    return `Assay did not check the refusals ${enumerated(named)}. If they depend on the object's state, add them to the model's \`refusals\`.`;
  }
}
