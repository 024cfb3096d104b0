import { z } from 'zod';
import { UNKNOWN_REASONS } from '../../results/store/campaign-record.js';
import { caveatsSchema } from '../../results/store/caveats.js';
import { FORMATS } from '../../results/store/formats.js';
import { propertyRowSchema } from '../../results/store/properties.js';
import { suiteSchema } from '../../results/store/suite.js';
import { testedBuildSchema, testedOptionsSchema } from '../../results/store/tested.js';
import { usersPluginsSchema } from '../../results/store/users-plugins.js';

/** The files of a certificate, in the campaign's folder. */
export const CERTIFICATE_FILES = {
  json: 'certificate.json',
  html: 'certificate.html',
  text: 'certificate.txt',
} as const;

const sha256Schema = z.string().regex(/^[0-9a-f]{64}$/);
const verdictSchema = z.enum(['valid', 'invalid', 'unknown']);
const countSchema = z.number().int().nonnegative();
const filesSchema = z.record(z.string(), sha256Schema);

export const runFolderSchema = z.object({
  id: z.string().describe("Name of the run's folder, which is next to the campaign's folder."),
  files: filesSchema.describe('SHA-256 of each file except the report.'),
  report: sha256Schema
    .optional()
    .describe('SHA-256 of the report. `assay report` may generate a new report of the same run.'),
});

const otherRunSchema = runFolderSchema.extend({
  title: z.string(),
  verdict: verdictSchema,
  seed: countSchema.optional(),
});

/** `results/certificate.schema.json` is generated from this schema with `npm run docs`. */
export const certificateSchema = z
  .object({
    format: z.literal(FORMATS.certificate).describe('Version of this format.'),
    system: z.string(),
    verdict: verdictSchema,
    statement: z.string().describe('What was found, in how many runs and operations.'),
    meaning: z.string().describe('The limits of this verdict.'),
    subject: z.string().optional().describe('The system with the options that it was given.'),
    advice: z.string().optional().describe('What to conclude for a release.'),
    profile: z.string().describe('How much testing was required.'),
    failures: z
      .array(
        z.object({
          name: z.string(),
          runs: countSchema.describe('The runs that had this failure first.'),
          runId: z.string().describe('The simplest of these runs.'),
          headline: z.string().describe('What happened in that run.'),
          isKnown: z.boolean().optional().describe('Whether the failure was accepted as known.'),
        }),
      )
      .describe('The most frequent first, and known failures last.'),
    properties: z.array(propertyRowSchema).optional().describe('What holds, and on how much evidence.'),
    conformance: suiteSchema.optional().describe('The cases of the conformance suite. Only for quorum protocols.'),
    caveats: z
      .array(z.string())
      .optional()
      .describe(
        "What weakens the verdict: violations that only the nodes' status shows or that did not repeat, findings not counted as violations, warnings, and checks that were skipped.",
      ),
    campaign: z.string().describe("Name of the campaign's folder."),
    command: z.string().describe('The command that repeats the campaign, with all options and the seed.'),
    startedAt: z.string().describe('When the campaign started, in ISO 8601.'),
    versions: z
      .record(z.string(), z.array(z.string()))
      .describe(
        "Versions of Assay, Node and the operating system. Docker runs add the engine and the image. The server's version is included if its status or log reports it.",
      ),
    totals: z.object({
      runs: countSchema.describe(
        'Total number of runs. It includes `runs`, `replaced`, `examples`, and short randomized runs that left no folder.',
      ),
      valid: countSchema.describe('Number of valid runs.'),
      invalid: countSchema.describe('Number of runs with a violation.'),
      unknown: countSchema.describe('Number of inconclusive runs. A valid campaign may have some: `tally` says why.'),
      operations: countSchema.describe('Operations of the valid and invalid runs.'),
      acknowledged: countSchema.describe('Number of operations that succeeded.'),
      acknowledgedUnderFaults: countSchema.describe('Number of operations that succeeded while a fault was active.'),
    }),
    tally: z
      .array(
        z.object({
          verdict: verdictSchema,
          role: z
            .enum(['required', 'drawn', 'replaced'])
            .describe(
              '`required`: the campaign is valid only if these runs are valid. `drawn`: randomized runs, which may be inconclusive unless Assay itself failed. `replaced`: inconclusive runs that were repeated.',
            ),
          runs: countSchema,
          reason: z.enum(UNKNOWN_REASONS).optional().describe('Why these runs have the verdict unknown.'),
          checker: z.string().optional().describe('The checker that reported this reason.'),
        }),
      )
      .describe('Every run that was made, by verdict and reason.'),
    backends: z
      .array(
        z.object({
          backend: z.string(),
          runs: countSchema,
          unknown: countSchema,
          operations: countSchema,
          faults: countSchema,
        }),
      )
      .describe("Each backend's share of `totals`, and of the confirmed faults."),
    excused: caveatsSchema.describe('Findings not counted as violations, warnings and skipped checks, over all runs.'),
    faults: z
      .array(z.object({ kind: z.string(), injected: countSchema, confirmed: countSchema, acknowledged: countSchema }))
      .describe(
        'For each fault kind: the faults injected, the faults with a measured effect, and the operations during those faults. Covers the same runs as `totals.operations`.',
      ),
    coverage: z
      .object({
        reached: countSchema,
        of: countSchema,
        never: z.array(z.string()),
        situations: z
          .array(z.string())
          .optional()
          .describe('The names of those that were reached, if they come from the messages between servers.'),
      })
      .optional()
      .describe("Actions, outcomes and states in the nodes' traces or messages. Absent if Assay reads neither."),
    sources: z
      .array(
        z.object({
          name: z.string(),
          episodes: countSchema,
          wallMs: countSchema.describe('Real time, added up over all threads.'),
          newCoverage: countSchema.describe(
            'Functions, kinds of log line and situations of Raft that this source reached first.',
          ),
          finds: z.array(z.string()).describe('Failures that it found first.'),
          neverTried: z.array(z.string()).describe('Its scenarios that no episode had.'),
        }),
      )
      .optional()
      .describe('Where the episodes came from. Only for a server in the simulator.'),
    usersPlugins: usersPluginsSchema.describe(
      "The systems, workloads, nemeses and scenarios that the campaign loaded from the user's plugins.",
    ),
    build: testedBuildSchema.optional().describe('The one build and adapter that all runs had.'),
    options: z
      .array(
        z.object({
          flag: z.string(),
          tried: z
            .array(z.string())
            .describe('Its values in the valid and invalid runs. Not every combination was tried.'),
          notTried: z.array(z.string()).optional().describe('Its other values. Absent if they are too many to list.'),
        }),
      )
      .optional()
      .describe("The number of nodes, and the system's options."),
    unpromised: z
      .array(testedOptionsSchema.shape.unpromised.element.extend({ of: countSchema.describe('Out of how many runs.') }))
      .optional()
      .describe("The checks that the adapter's promises left off."),
    notTested: z.array(z.string()),
    runs: z
      .array(
        runFolderSchema.extend({
          title: z.string(),
          seed: countSchema,
          verdict: verdictSchema,
          reproduced: z
            .boolean()
            .optional()
            .describe('Whether the violation occurred again with the same seed. Absent if that was not tried.'),
          events: sha256Schema
            .optional()
            .describe('SHA-256 of all events of a simulated run. A replay produces the same hash.'),
        }),
      )
      .describe('The runs that have folders, except those in `replaced` and `examples`.'),
    replaced: z.array(otherRunSchema).optional().describe('Inconclusive runs that were repeated.'),
    examples: z
      .array(otherRunSchema)
      .optional()
      .describe(
        'Runs that were stored only as examples: of the findings in `excused`, or of the cases in `conformance`.',
      ),
    files: filesSchema.describe("SHA-256 of the campaign's own files."),
    pages: filesSchema
      .optional()
      .describe('SHA-256 of the pages that show this certificate, with 64 zeros in place of the digest.'),
    digest: sha256Schema.describe('SHA-256 of this document without `digest` and `signature`.'),
    signature: z
      .object({
        publicKey: z.string().regex(/^ssh-ed25519 [A-Za-z0-9+/]{68}$/),
        value: z.string().regex(/^[0-9a-f]{128}$/),
      })
      .optional()
      .describe('Ed25519 signature of the text `assay certificate ` followed by the digest.'),
  })
  .describe('What a campaign of Assay tested and found.');

export type Certificate = z.infer<typeof certificateSchema>;
export type CertifiedRun = Certificate['runs'][number];
export type CertifiedFolder = z.infer<typeof runFolderSchema>;
/** A certificate before its digest and signature are added. */
export type CertificateContent = Omit<Certificate, 'digest' | 'signature'>;
