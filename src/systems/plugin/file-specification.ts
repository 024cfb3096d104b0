import { z } from 'zod';
import { fieldsInWords } from '../../../spec/json-words.js';
import type { Checker } from '../../core/contracts/checker.js';
import type { OwnSteps } from '../../core/contracts/own-steps.js';
import type { TraceContext } from '../../core/contracts/system.js';
import type { TraceEvent } from '../../core/history/trace.js';
import { AssayError } from '../../core/kernel/errors.js';
import { EMPTY_TRACE_MESSAGE } from './surveyed-checker.js';

const name = z.string().min(1).optional();
const names = z.array(z.string()).readonly().optional();
const file = z.union(
  [z.string(), z.custom<URL>((value) => typeof Object(value).href === 'string')],
  'must be a path or a URL',
);
const ofBoth = {
  invariants: names,
  constants: z.record(z.string(), z.string()).optional(),
  init: name,
  step: name,
  maxStates: z.int().positive().optional(),
};
const LANGUAGES = {
  quint: { title: 'Quint', extension: '.qnt', schema: z.strictObject({ quint: file, ...ofBoth, main: name }) },
  tla: {
    title: 'TLA+',
    extension: '.tla',
    schema: z.strictObject({
      tla: file,
      ...ofBoth,
      config: file.optional(),
      nodes: name,
      unrecorded: names,
      maxUnrecorded: z.int().positive().optional(),
    }),
  },
};
type Language = keyof typeof LANGUAGES;
type Settings = z.output<(typeof LANGUAGES)[Language]['schema']>;

/**
 * A file in Quint or TLA+, optionally with the options of `assay spec trace`. A relative path is resolved from the
 * current folder.
 */
export type SpecificationFile = `${string}.qnt` | `${string}.tla` | URL | Readonly<Settings>;

/** A story shows at most this many of the last steps. */
const MOST_TOLD = 20;
const LONGEST_TOLD = 160;

function languageOf(named: unknown): Language | undefined {
  const path = String(Object(named).href ?? (typeof named === 'string' ? named : ''));
  return (['quint', 'tla'] as const).find((each) => each in Object(named) || path.endsWith(LANGUAGES[each].extension));
}

export function isSpecFile(named: unknown): named is SpecificationFile {
  return languageOf(named) !== undefined;
}

/** @throws AssayError `plugin` for an unknown or wrong setting */
export function parseFile(named: SpecificationFile, system: string): Settings {
  const language = languageOf(named) as Language;
  const { title, schema } = LANGUAGES[language];
  const { data, error } = schema.safeParse(language in Object(named) ? named : { [language]: named });
  if (data !== undefined) return data;
  const problems = error.issues.map(({ path, message }) => [...path, message].join(': '));
  throw new AssayError(
    'plugin',
    `\`specification\` of the system ${system} has a wrong setting (${problems.join('; ')})`,
    `The settings of a ${title} file are ${Object.keys(schema.shape).join(', ')}.`,
  );
}

export function titleOf(named: SpecificationFile): string {
  return String(Object(named).quint ?? Object(named).tla ?? named).replace(/^.*[\\/]/, '');
}

/** Buffers the trace, and has Quint or TLC judge it at the end. */
export function fileChecker(
  settings: Settings,
  { nodes, inOrder }: Pick<TraceContext<unknown>, 'nodes' | 'inOrder'>,
): Checker {
  const checker = `${languageOf(settings)}-steps`;
  /** Serialized at once, because a node may mutate a list after recording it. */
  const lines: string[] = [];
  return {
    name: checker,
    reads: 'trace',
    class: 'safety',
    // Never stops a run early: checking the partial run again and again would cost more than finishing it.
    hasViolation: () => false,
    observe: (event) => void lines.push(JSON.stringify(event)),
    async conclude(budgetMs) {
      if (lines.length === 0)
        return { checker, verdict: 'unknown', summary: EMPTY_TRACE_MESSAGE, anomalies: [], facts: {} };
      const trace = lines.map((line) => JSON.parse(line));
      if ('quint' in settings) {
        const { checkQuintRun } = await import('../../conformance/quint/check-quint-trace.js');
        return checkQuintRun(trace, settings, inOrder);
      }
      const { checkTlaRun } = await import('../../conformance/tla/check-tla-trace.js');
      return checkTlaRun(trace, settings, { nodes, inOrder, budgetMs });
    },
  };
}

export function fileSteps(named: SpecificationFile): OwnSteps {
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
