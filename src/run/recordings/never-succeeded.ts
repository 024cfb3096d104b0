import { AVAILABILITY_CHECK } from '../../checkers/liveness/availability.js';
import { MIN_TRIES_FOR_WARNING, NEVER_SUCCEEDED_RULE } from '../../checkers/liveness/rest/service-goals.js';
import { NIL_READ_ERROR } from '../../checkers/models/history-words.js';
import type { CheckResult } from '../../core/contracts/checker.js';
import type { RunEvent } from '../../core/history/events.js';
import { count } from '../../core/kernel/count.js';
import type { Micros } from '../../core/kernel/units.js';
import type { ByteSource } from '../../results/store/sources/source.js';
import { readFileStart } from './file-start.js';

/**
 * Operations that need not succeed: a `crash` never does by design, and final reads and polls are judged by the models.
 */
const EXEMPT = /^(crash$|debug-|final-)/;

interface Kind {
  tries: number;
  hasSucceeded: boolean;
  error: string | undefined;
  readonly fromUs: Micros;
}

/**
 * Finds the kinds of operations that never succeeded in another tool's history. The models cannot detect this: a node
 * that refuses all writes passes every one of them.
 */
export class NeverSucceeded {
  private readonly kinds = new Map<string, Kind>();

  observe(event: RunEvent): void {
    if (event.kind !== 'ok' && event.kind !== 'fail' && event.kind !== 'info') return;
    const kind = this.kinds.get(event.f) ?? { tries: 0, hasSucceeded: false, error: undefined, fromUs: event.timeUs };
    if (kind.tries++ === 0) this.kinds.set(event.f, kind);
    if (event.kind === 'ok' || event.error === NIL_READ_ERROR) kind.hasSucceeded = true;
    else kind.error = event.error;
  }

  /**
   * Reports the kinds of operations that never succeeded. Maelstrom fails such a run, so a Maelstrom folder is
   * `invalid`, or `unknown` if there were so few tries that it may be bad luck. Any other history gets only a note.
   *
   * @param file undefined if the user named a model, and so wants only that model's verdict
   */
  async conclude(file: ByteSource | undefined): Promise<{ readonly check?: CheckResult; readonly notes: string[] }> {
    const failed = [...this.kinds]
      .filter(([f, { hasSucceeded }]) => !hasSucceeded && !EXEMPT.test(f))
      .sort(([, left], [, right]) => right.tries - left.tries)
      .map(([f, kind]) => ({
        ...kind,
        title: `no ${f} ever succeeded in ${count(kind.tries, 'attempt')} (${kind.error})`,
      }));
    const notable = failed.filter(({ tries }) => tries >= MIN_TRIES_FOR_WARNING);
    const [worst] = failed;
    if (!worst || !file || !(await isOfMaelstrom(file))) return { notes: notable.map(({ title }) => title) };
    const anomalies = notable.map(({ title, fromUs }) => ({
      kind: NEVER_SUCCEEDED_RULE,
      title,
      operations: [],
      fromUs,
      toUs: fromUs,
      story: ['Maelstrom requires that each kind of operation succeeds at least once.'],
    }));
    const isSure = anomalies.length > 0;
    const summary = `Maelstrom fails this run: ${worst.title}.${isSure ? '' : ' With so few attempts, that may be chance.'}`;
    const verdict = isSure
      ? ({ verdict: 'invalid' } as const)
      : ({ verdict: 'unknown', reason: 'thin-evidence' } as const);
    return { check: { checker: AVAILABILITY_CHECK, ...verdict, summary, anomalies, facts: {} }, notes: [] };
  }
}

/**
 * Whether Maelstrom recorded the history: its log mentions Maelstrom's objects, or its results have network message
 * counts.
 */
async function isOfMaelstrom({ log, results }: ByteSource): Promise<boolean> {
  if (log && (await readFileStart(log)).includes('#object[maelstrom.')) return true;
  return results !== undefined && /^ :net\s+\{[\s\S]*:msg-count /m.test(await readFileStart(results));
}
