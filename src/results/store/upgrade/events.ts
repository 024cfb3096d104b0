// A history has no number of its own, so these steps know an event of format 1 by its shape.
import type { CrashEvent, NoteEvent, RunEvent } from '../../../core/history/events.js';

/** In notes, and in the details of probes. */
const WORDS: readonly (readonly [stored: RegExp, present: string])[] = [
  [/\(the harness gave up after\b/g, '(Assay gave up after'],
  [/\bhas not gave a vote to\b/g, 'has not promoted'],
  [/\boffset from the harness\b/g, "offset from Assay's clock"],
  [/^the audit of episode\b/, 'the data-loss check of episode'],
  [/\bsequence(s?) of faults\b/, 'scripted scenario$1'],
  [/\bout of its sequence$/, 'out of its scripted scenario'],
  [/\bis held as it enters\b/, 'is paused as it enters'],
];

/** The event as a run would record it today. */
export function upgradeEvent(event: RunEvent): RunEvent {
  switch (event.kind) {
    case 'fault':
      return { ...event, probe: { ...event.probe, detail: reworded(event.probe.detail) } };
    case 'note':
      return {
        ...event,
        text: reworded(event.text),
        ...(event.excuse && !event.crash && { crash: crashInText(event) }),
      };
    case 'crash': {
      // The stack of a process in a busy loop had a field of its own.
      const { sampledStack, ...crash }: CrashEvent & { readonly sampledStack?: unknown } = event;
      return Array.isArray(sampledStack) ? { ...crash, log: [...crash.log, ...sampledStack.map(String)] } : event;
    }
    default:
      return event;
  }
}

function reworded(stored: string): string {
  return WORDS.reduce((text, [pattern, present]) => text.replace(pattern, present), stored);
}

/** An excused crash had only its text: "n1 stopped on a bad disk: REASON". */
function crashInText({ timeUs, text }: NoteEvent): CrashEvent {
  const [, node = '', reason = text] = /^(?:the traitor )?(\S+)(?:.*?: (.*))?/.exec(text) ?? [];
  const cause = text.includes(`${node} panicked`) ? 'panic' : 'exit';
  return { kind: 'crash', timeUs, node, cause, reason, log: [text] };
}
