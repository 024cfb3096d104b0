import type { Anomaly } from '../../core/contracts/checker.js';
import type { RunEvent } from '../../core/history/events.js';

/** What a register, a counter, a list or a set looks like before it is parsed. */
const UNPARSED = /^\s*(null|-?\d+|\[[\d\s,]*\])\s*$/;

/**
 * Notices a client that returns the text of each answer, such as `'7'`, where the workload wrote a number. One read
 * with a parsed value shows that the client does parse, so a server that changes the type of some values is still blamed.
 */
export class TextReadTracker {
  private example: string | undefined;
  private isRuledOut = false;

  observe(event: RunEvent): void {
    if (this.isRuledOut || (event.kind !== 'invoke' && event.kind !== 'ok')) return;
    const { value = null } = event;
    if (value === null) return;
    if (event.kind === 'invoke') this.isRuledOut = [value].flat().some((each) => typeof each === 'string');
    else if (event.f !== 'read') return;
    else if (typeof value === 'string' && UNPARSED.test(value)) this.example ??= value;
    else this.isRuledOut = true;
  }

  /** An example of such a read, if these may explain the anomaly. */
  behind({ operations }: Anomaly): string | undefined {
    if (this.isRuledOut || this.example === undefined || operations.length === 0) return undefined;
    return `such as ${JSON.stringify(this.example)}: let the client parse the answers, as with \`JSON.parse\``;
  }
}
