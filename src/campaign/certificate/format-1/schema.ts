import { z } from 'zod';
import { certificateSchema, runFolderSchema } from '../schema.js';

const format1Schema = certificateSchema
  .partial({ profile: true, failures: true, tally: true, backends: true, excused: true })
  .extend({
    format: z.literal(1),
    replaced: z.array(runFolderSchema).optional(),
    examples: z.array(runFolderSchema).optional(),
  });

/** A certificate of any format. It is never upgraded: `assay verify` checks what was signed. */
export const storedCertificateSchema = z.discriminatedUnion('format', [certificateSchema, format1Schema]);

export type StoredCertificate = z.infer<typeof storedCertificateSchema>;
