import { NIL_READ } from '../../checkers/importers/dialects.js';
import { AVAILABILITY } from '../../checkers/liveness/availability.js';
import { NEVER_SUCCEEDED, NOTABLE_TRIES } from '../../checkers/liveness/rest/service-goals.js';
import type { CheckResult } from '../../core/contracts/checker.js';
import type { RunEvent } from '../../core/history/events.js';
import { count } from '../../core/kernel/count.js';
import type { Micros } from '../../core/kernel/units.js';
import type { Source } from '../../results/store/sources/source.js';
import { beginningOf } from './beginning.js';

/** A `crash` never succeeds by design, and the models judge the final reads and polls. */
const EXEMPT = /^(crash$|debug-|final-)/;

interface Kind {
  tries: number;
  hasSucceeded: boolean;
  error: string | undefined;
  readonly fromUs: Micros;
}

/** Finds the kinds of operations that never succeeded in another tool's history. A node that refuses all writes passes every model. */
export class NeverSucceeded {
  private readonly kinds = new Map<string, Kind>();

  observe(event: RunEvent): void {
    if (event.kind !== 'ok' && event.kind !== 'fail' && event.kind !== 'info') return;
    const kind = this.kinds.get(event.f) ?? { tries: 0, hasSucceeded: false, error: undefined, fromUs: event.timeUs };
    if (kind.tries++ === 0) this.kinds.set(event.f, kind);
    if (event.kind === 'ok' || event.error === NIL_READ) kind.hasSucceeded = true;
    else kind.error = event.error;
  }

  /**
   * Maelstrom fails a run in which a kind of operation never succeeded. So a Maelstrom folder is invalid, or unknown if
   * there were so few tries that it may be bad luck. Any other history gets a note.
   *
   * @param file undefined if only a model was asked for
   */
  async conclude(file: Source | undefined): Promise<{ readonly check?: CheckResult; readonly notes: string[] }> {
    const failed = [...this.kinds]
      .filter(([f, { hasSucceeded }]) => !hasSucceeded && !EXEMPT.test(f))
      .sort(([, left], [, right]) => right.tries - left.tries)
      .map(([f, kind]) => ({
        ...kind,
        title: `no ${f} ever succeeded in ${count(kind.tries, 'try', 'tries')} (${kind.error})`,
      }));
    const notable = failed.filter(({ tries }) => tries >= NOTABLE_TRIES);
    const [worst] = failed;
    if (!worst || !file || !(await isOfMaelstrom(file))) return { notes: notable.map(({ title }) => title) };
    const anomalies = notable.map(({ title, fromUs }) => ({
      ...{ kind: NEVER_SUCCEEDED, title, operations: [], fromUs, toUs: fromUs },
      story: ['Maelstrom requires that each kind of operation succeeds at least once.'],
    }));
    const isSure = anomalies.length > 0;
    const summary = `Maelstrom fails this run: ${worst.title}.${isSure ? '' : ' So few tries may have been unlucky.'}`;
    const verdict = isSure
      ? ({ verdict: 'invalid' } as const)
      : ({ verdict: 'unknown', reason: 'thin-evidence' } as const);
    return { check: { checker: AVAILABILITY, ...verdict, summary, anomalies, facts: {} }, notes: [] };
  }
}

/** Maelstrom's log names its objects, and its results count the messages of its network. */
async function isOfMaelstrom({ log, results }: Source): Promise<boolean> {
  if (log && (await beginningOf(log)).includes('#object[maelstrom.')) return true;
  return results !== undefined && /^ :net\s+\{[\s\S]*:msg-count /m.test(await beginningOf(results));
}
