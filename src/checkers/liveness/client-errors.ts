import { type Anomaly, periodOf } from '../../core/contracts/checker.js';
import type { CompletionEvent, RunEvent } from '../../core/history/events.js';
import { isRuntimeError } from '../../core/history/runtime-errors.js';
import { count } from '../../core/kernel/count.js';
import type { Micros } from '../../core/kernel/units.js';
import { TextReadTracker } from '../models/text-reads.js';
import { NEVER_SUCCEEDED_RULE, STUCK_RULE } from './rest/service-goals.js';
import { UNCONDITIONAL_OPERATIONS } from './rest/unserved.js';

/** What JavaScript, Python and Java say of a mistake in the code, if the name of the error is left out. */
const BARE_MESSAGE =
  /^(Cannot (read|set|destructure) propert|[\w.?()]+ is not (a function|defined|iterable)|'\w+' object (has no|is not)|name '\w+' is not defined|Cannot invoke ")/;

/** Errors in parsing or converting a value. */
const CONVERSION = /(Value|Syntax|Decode|Encode)Error\b|NumberFormatException/;

const MOST_STREAKS = 100;

/** A time in which operations failed only with errors of the client's own code. */
interface Streak {
  /** The other failures before and after it. */
  readonly afterUs: Micros;
  untilUs: Micros;
  readonly firstUs: Micros;
  latest: CompletionEvent;
  times: number;
  servedUs: Micros;
}

/** Tells a client that throws from a cluster that does not serve. */
export class ClientErrorTracker {
  readonly textReads = new TextReadTracker();
  private readonly streaks: Streak[] = [];
  private open: Streak | undefined;
  private otherUs: Micros = -1;
  /** From then on there are only reads. */
  private finalUs: Micros = Infinity;

  observe(event: RunEvent): void {
    this.textReads.observe(event);
    if (event.kind === 'phase' && event.phase === 'final') this.finalUs = event.timeUs;
    if (event.kind === 'ok' && this.open) this.open.servedUs = event.timeUs;
    if (event.kind !== 'fail' && event.kind !== 'info') return;
    const { timeUs, error = '' } = event;
    if (isOwnError(error)) {
      if (!this.open) {
        this.open = {
          afterUs: this.otherUs,
          untilUs: Infinity,
          firstUs: timeUs,
          latest: event,
          times: 0,
          servedUs: -1,
        };
        if (this.streaks.push(this.open) > MOST_STREAKS) this.streaks.shift();
      }
      this.open.latest = event;
      this.open.times++;
    } else if (event.kind === 'info' || UNCONDITIONAL_OPERATIONS.has(event.f)) {
      if (this.open) this.open.untilUs = timeUs;
      [this.open, this.otherUs] = [undefined, timeUs];
    }
  }

  /**
   * The client's error, if it may explain this lack of service: nothing else failed in its second half, and other operations
   * succeeded. Without these, the client may have thrown at the error page of a stuck cluster.
   */
  behind(anomaly: Anomaly): string | undefined {
    const { fromUs, toUs } = periodOf(anomaly);
    const halfUs = (fromUs + toUs) / 2;
    const found = this.streaks.findLast(({ afterUs, untilUs, firstUs, latest, servedUs }) => {
      // These come after the history, and name their error.
      if ([STUCK_RULE, NEVER_SUCCEEDED_RULE].includes(anomaly.kind))
        return servedUs >= 0 && anomaly.title.includes(`${latest.error}`);
      const isDuring = afterUs < halfUs && toUs <= untilUs && firstUs <= toUs && halfUs <= latest.timeUs;
      return (
        ['not-recovered', 'outage'].includes(anomaly.kind) &&
        isDuring &&
        servedUs >= (fromUs >= this.finalUs ? 0 : fromUs)
      );
    });
    return found && `${count(found.times, 'time')}, last in ${found.latest.f}: ${found.latest.error}`;
  }
}

/** Only its beginning counts: a client wraps what a server says, as in "status 500: TypeError". */
function isOwnError(error: string): boolean {
  const text = error.replace(/^the client threw: /, '');
  const name = /^(runtime error: |interface conversion: |[\w.]*)/.exec(text)?.[0] ?? '';
  return (isRuntimeError(name) && isRuntimeError(text)) || CONVERSION.test(name) || BARE_MESSAGE.test(text);
}
