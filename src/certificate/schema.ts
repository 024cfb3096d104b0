import { z } from 'zod';
import { usersPluginsSchema } from '../store/users-plugins.js';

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

const runFolderSchema = z.object({
  id: z.string().describe("Name of the run's folder, next to the campaign's."),
  files: filesSchema.describe('SHA-256 of each file but the report.'),
  report: sha256Schema
    .optional()
    .describe('SHA-256 of the report. `assay report` may replace it by another of the same run.'),
});

/** `results/certificate.schema.json` is generated from this schema with `npm run docs`. */
export const certificateSchema = z
  .object({
    format: z.literal(1).describe('Version of this format.'),
    system: z.string(),
    verdict: verdictSchema,
    statement: z.string().describe('What was found, in how many runs and operations.'),
    meaning: z.string().describe('What this verdict does not say.'),
    caveats: z
      .array(z.string())
      .optional()
      .describe(
        "What weakens the verdict: violations that only the nodes' status shows, warnings, and checks that judged nothing.",
      ),
    campaign: z.string().describe("Name of the campaign's folder."),
    command: z.string().describe('The command that repeats the campaign, with all options and the seed.'),
    startedAt: z.string().describe('Time of the start, in ISO 8601.'),
    versions: z
      .record(z.string(), z.array(z.string()))
      .describe('Versions of Assay, Node and the machine; in Docker also of the engine and the image.'),
    totals: z.object({
      runs: countSchema,
      valid: countSchema,
      invalid: countSchema,
      unknown: countSchema,
      operations: countSchema,
      acknowledged: countSchema,
      acknowledgedUnderFaults: countSchema,
    }),
    faults: z
      .array(z.object({ kind: z.string(), injected: countSchema, confirmed: countSchema, acknowledged: countSchema }))
      .describe('For each kind: how many were injected, how many had a measured effect, and operations under them.'),
    coverage: z
      .object({ reached: countSchema, of: countSchema, never: z.array(z.string()) })
      .optional()
      .describe("Actions, outcomes and states in the nodes' traces. Absent for a system without traces."),
    usersPlugins: usersPluginsSchema.describe(
      "The systems, workloads and nemeses that took part and are not Assay's own.",
    ),
    notTested: z.array(z.string()),
    runs: z.array(
      runFolderSchema.extend({
        title: z.string(),
        seed: countSchema,
        verdict: verdictSchema,
        events: sha256Schema
          .optional()
          .describe('SHA-256 of all events of a simulated run, which a replay gives again.'),
      }),
    ),
    replaced: z.array(runFolderSchema).optional().describe('Runs that tested too little and were repeated.'),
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
/** A certificate before it is sealed. */
export type CertificateContent = Omit<Certificate, 'digest' | 'signature'>;
