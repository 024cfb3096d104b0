import type { CheckResult } from '../../core/contracts/checker.js';
import type { GeneratedModel } from './model.js';
import { describeTlcMessage, isMessageOfKind, type Message, type TlcOutput } from './tlc-output.js';

/** A stale translation. The parser's warnings have no codes. */
const STALE = /(PlusCal algorithm|TLA\+ translation) .*since (its|the) last translation/;
const TRANSLATE =
  'Translate the algorithm again with pcal.trans from this TLC release (checksums differ between releases), or remove the checksums after BEGIN TRANSLATION.';

/**
 * Passes on all that TLC has warned of. A warning that TLC may have missed a violation goes into the summary, and makes
 * a valid result unknown. All others become notes.
 */
export function withWarnings(
  result: CheckResult,
  outputs: readonly TlcOutput[],
  model: GeneratedModel,
  notes: string[],
): CheckResult {
  const reasons = new Set<string>();
  for (const warning of outputs.flatMap((output) => output.warnings)) {
    const text = warningInWords(warning, model);
    const unknownReason = result.verdict === 'valid' ? unknownReasonOf(warning, text) : undefined;
    if (unknownReason !== undefined) reasons.add(unknownReason);
    else if (!notes.includes(text)) notes.push(text);
  }
  return withUnknownReasons(result, [...reasons]);
}

export function warningInWords({ text }: Message, model: GeneratedModel): string {
  // Release 1.7.4 has "filename" in place of "have changed".
  return `TLC warns: ${describeTlcMessage(text, model).replace(' filename since', ' have changed since').replace(/\.$/, '')}`;
}

/** A valid result becomes unknown if there is a reason for that. Each reason is a sentence. */
export function withUnknownReasons(result: CheckResult, reasons: readonly string[]): CheckResult {
  if (reasons.length === 0) return result;
  const summary = [...reasons, `Apart from that: ${result.summary}`].join(' ');
  return { ...result, verdict: 'unknown', reason: 'undecided', summary, lacks: reasons[0] };
}

function unknownReasonOf(warning: Message, text: string): string | undefined {
  if (STALE.test(text)) return `${text}. ${TRANSLATE}`;
  return isMessageOfKind(warning, 'livenessWithSymmetry') ? `${text}.` : undefined;
}
