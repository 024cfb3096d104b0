import type { Anomaly, CheckResult, Micros, NodeId } from 'assay/plugin';
import { count, showTime, WELL_FORMED_MESSAGES } from 'assay/plugin';

/** The name of the check in a run's record. */
const PROTOCOL = 'protocol';

const MAX_LISTED = 20;
const MAX_QUOTED = 300;

export interface ProtocolViolation {
  readonly kind: 'malformed-line' | 'malformed-answer';
  readonly timeUs: Micros;
  readonly node: NodeId;
  /** What the node did, as a phrase that follows its name: "wrote a line that is not JSON". */
  readonly what: string;
  /** The offending line or body. */
  readonly text: string;
  /** Further sentences for the story, such as the request or advice on the fix. */
  readonly more?: readonly string[];
}

/** Collects the nodes' violations of the protocol. */
export class ProtocolViolations {
  /** How many violations were those of traitors, and do not count. */
  excused = 0;
  private firstExcused: Anomaly | undefined;
  private readonly listed = new Map<string, ProtocolViolation>();
  private readonly times = { 'malformed-line': 0, 'malformed-answer': 0 };

  constructor(private readonly isTraitor: (machine: string) => boolean) {}

  add(violation: ProtocolViolation): void {
    if (this.isTraitor(violation.node)) {
      this.excused++;
      this.firstExcused ??= anomalyOf({ ...violation, text: quoted(violation.text) });
      return;
    }
    this.times[violation.kind]++;
    const key = `${violation.node} ${violation.what}`;
    if (this.listed.size < MAX_LISTED && !this.listed.has(key)) {
      this.listed.set(key, { ...violation, text: quoted(violation.text) });
    }
  }

  /** The node's first violation, in words. */
  firstOf(node: NodeId): string | undefined {
    const first = [...this.listed.values()].find((each) => each.node === node);
    return first && `it ${first.what}: ${first.text}`;
  }

  /** @param lines how many lines the nodes wrote */
  conclude(lines: number): CheckResult {
    const { 'malformed-line': malformedLines, 'malformed-answer': malformedAnswers } = this.times;
    const anomalies = [...this.listed.values()].map(anomalyOf);
    const marked = this.firstExcused && [{ ...this.firstExcused, reason: 'traitor' as const, times: this.excused }];
    const common = {
      checker: PROTOCOL,
      anomalies,
      ...(marked && { marked }),
      facts: { lines, malformedLines, malformedAnswers },
      properties: [{ ...WELL_FORMED_MESSAGES, evidence: { count: lines, unit: 'line' } }],
    };
    const [first] = anomalies;
    if (first) {
      const others = malformedLines + malformedAnswers - 1;
      const more = others > 0 ? ` (and ${count(others, 'more violation')} of the protocol)` : '';
      return { ...common, verdict: 'invalid', summary: `${first.title}${more}` };
    }
    if (lines === 0) return { ...common, verdict: 'valid', caveat: 'not-judged', summary: 'No node wrote a line.' };
    return {
      ...common,
      verdict: 'valid',
      summary: `The nodes kept to Maelstrom's protocol in ${count(lines, 'line')}.`,
    };
  }
}

function anomalyOf({ kind, timeUs, node, what, text, more = [] }: ProtocolViolation): Anomaly {
  return {
    kind,
    title: `${node} ${what}: ${text}`,
    story: [`${showTime(timeUs)}: ${node} wrote: ${text}`, ...more],
    operations: [],
    nodes: [node],
    fromUs: timeUs,
    toUs: timeUs,
  };
}

/** The beginning of a node's text, with control characters written out, so that they cannot disturb a terminal. */
export function quoted(text: string): string {
  const shown = text.slice(0, MAX_QUOTED).replace(/\p{Cc}/gu, (character) => JSON.stringify(character).slice(1, -1));
  return text.length > MAX_QUOTED ? `${shown}… (${count(text.length, 'character')})` : shown;
}
