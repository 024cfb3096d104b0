import { z } from 'zod';
import { fieldsInWords } from '../../../spec/json-words.js';
import type { Checker } from '../../core/contracts/checker.js';
import type { OwnSteps } from '../../core/contracts/own-steps.js';
import type { TraceEvent } from '../../core/history/trace.js';
import { AssayError } from '../../core/kernel/errors.js';
import { EMPTY } from './surveyed-checker.js';

const name = z.string().min(1).optional();
const quintSchema = z.strictObject({
  quint: z.union(
    [z.string(), z.custom<URL>((value) => typeof Object(value).href === 'string')],
    'must be a path or a URL',
  ),
  invariants: z.array(z.string()).readonly().optional(),
  constants: z.record(z.string(), z.string()).optional(),
  ...{ main: name, init: name, step: name },
  maxStates: z.int().positive().optional(),
});
type QuintSettings = z.output<typeof quintSchema>;

/**
 * A Quint file, optionally with the options of `assay spec trace`. A relative path is resolved from the current folder.
 */
export type QuintFile = `${string}.qnt` | URL | Readonly<QuintSettings>;

const CHECKER = 'quint-steps';
/** A story shows at most this many of the last steps. */
const MOST_TOLD = 20;
const LONGEST_TOLD = 160;

export function isQuint(named: unknown): named is QuintFile {
  return (
    'quint' in Object(named) || String(Object(named).href ?? (typeof named === 'string' ? named : '')).endsWith('.qnt')
  );
}

/** @throws AssayError `plugin` for an unknown or wrong setting */
export function parseQuint(named: QuintFile, system: string): QuintSettings {
  const { data, error } = quintSchema.safeParse('quint' in Object(named) ? named : { quint: named });
  if (data !== undefined) return data;
  const problems = error.issues.map(({ path, message }) => [...path, message].join(': '));
  throw new AssayError(
    'plugin',
    `\`specification\` of the system ${system} has a wrong setting (${problems.join('; ')})`,
    `The settings of a Quint file are ${Object.keys(quintSchema.shape).join(', ')}.`,
  );
}

export function titleOf(named: QuintFile): string {
  return String(Object(named).quint ?? named).replace(/^.*[\\/]/, '');
}

/** Buffers the trace, and has Quint judge it at the end. */
export function quintChecker(settings: QuintSettings, inOrder: boolean): Checker {
  /** Serialized at once, because a node may mutate a list after recording it. */
  const lines: string[] = [];
  return {
    name: CHECKER,
    reads: 'trace',
    isSafety: true,
    // Never stops a run early: checking the partial run again and again would cost more than finishing it.
    hasViolation: () => false,
    observe: (event) => void lines.push(JSON.stringify(event)),
    async conclude() {
      if (lines.length === 0) return { checker: CHECKER, verdict: 'unknown', summary: EMPTY, anomalies: [], facts: {} };
      const { checkQuintRun } = await import('../../conformance/quint/check-run.js');
      return checkQuintRun(
        lines.map((line) => JSON.parse(line)),
        settings,
        inOrder,
      );
    },
  };
}

export function quintSteps(named: QuintFile): OwnSteps {
  return {
    specification: titleOf(named),
    teller() {
      const events: TraceEvent[] = [];
      return {
        observe: (event) => void events.push(event),
        tell: (untilUs) =>
          events
            .filter(({ timeUs }) => timeUs <= untilUs)
            .slice(-MOST_TOLD)
            .map(told),
      };
    },
  };
}

function told({ kind: _kind, timeUs, node, name, ...others }: TraceEvent) {
  const { action: _action, ...fields } = others as Record<string, unknown>;
  const words = fieldsInWords(fields, []);
  const shown = words.length > LONGEST_TOLD ? `${words.slice(0, LONGEST_TOLD)}…` : words;
  return { timeUs, text: `${node} takes ${name}${shown === '' ? '' : ` (${shown})`}` };
}
