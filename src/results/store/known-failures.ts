import { z } from 'zod';
import { FAILURE_TRIGGERS } from '../../core/contracts/triggers.js';
import { readText } from '../../core/reading/read-text.js';
import { parseEditedJson } from './edited-json.js';
import { failureSchema } from './schedule.js';

/** A campaign with a violation writes this file, which the user can pass to `--known`. */
export const KNOWN_FAILURES_FILE = 'known-failures.json';

const entrySchema = failureSchema.extend({
  /** If given, the failure counts as known only if the known failure of this name came earlier in the same run. */
  after: z.string().optional(),
  /** If given, the failure counts as known only if each of these came with it. A hunt leaves the first out of half of its runs. */
  with: z.array(z.enum(FAILURE_TRIGGERS)).optional(),
  reason: z.string().trim().min(1, 'must say why this failure is accepted'),
  /** For human readers. For a crash of an unknown cause, it is the only crash that the entry covers. */
  example: z.string().optional(),
});

const fileSchema = z.strictObject({ failures: z.array(entrySchema.strict()) });

/** The failures that `--known` and `--bugs` gave a campaign, and how often they occurred. */
export const knownFailuresStateSchema = z.object({
  /** Absent if all come from `--bugs`. */
  file: z.string().optional(),
  failures: z.array(
    entrySchema.extend({
      /** The accepted bug for which Assay has made this entry. */
      bug: z.string().optional(),
      runs: z.number().int().nonnegative(),
      /** The command that replays the first of these runs. */
      replay: z.string().optional(),
    }),
  ),
  /** The number of invalid runs that had only known failures. */
  runs: z.number().int().nonnegative(),
  /** How many of them were cut off. */
  cutOff: z.number().int().nonnegative().optional(),
  /** The verdict of the campaign without those runs. It decides the exit code. */
  verdict: z.enum(['valid', 'invalid', 'unknown']),
});

export type KnownFailure = z.infer<typeof entrySchema> & {
  readonly bug?: string | undefined;
  /** Whether the run plays a schedule of that bug. */
  readonly isReplayed?: boolean;
};
export type KnownFailuresState = z.infer<typeof knownFailuresStateSchema>;

export interface KnownFailures {
  /** The path as the user gave it. */
  readonly file: string;
  readonly failures: readonly KnownFailure[];
}

const WAY_OUT = `A campaign with a violation writes ${KNOWN_FAILURES_FILE}. Copy it, and give each entry a reason.`;

/** Replaces comments and trailing commas with spaces, so that errors keep their positions. People edit this file by hand. */
function asPlainJson(text: string): string {
  const blanked = (match: string) => (match.startsWith('"') ? match : match.replace(/\S/g, ' '));
  return text
    .replace(/"(?:\\.|[^"\\\n])*"|\/\/.*|\/\*[\s\S]*?\*\//g, blanked)
    .replace(/"(?:\\.|[^"\\\n])*"|,(?=\s*[\]}])/g, blanked);
}

/** @throws AssayError `bad-file` */
export function readKnownFailures(file: string): KnownFailures {
  const words = { what: 'a list of known failures', wayOut: WAY_OUT };
  return { file, ...parseEditedJson(file, asPlainJson(readText(file)), fileSchema, words) };
}

export function knownFailuresText(failures: readonly KnownFailure[]): string {
  const entries = failures.map(({ rule, checker, place, after, with: triggers, reason, example }) => {
    return { rule, checker, place, after, with: triggers, reason, example };
  });
  return `${JSON.stringify({ failures: entries }, null, 2)}\n`;
}
