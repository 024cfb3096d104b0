import { writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { z } from 'zod';
import { certificateSchema } from '../src/campaign/certificate/schema.js';

export const SCHEMA_FILE = new URL('../results/certificate.schema.json', import.meta.url);

/** The text of `results/certificate.schema.json`, generated from the schema with which certificates are read. */
export function schemaText(): string {
  return `${JSON.stringify(z.toJSONSchema(certificateSchema), null, 2)}\n`;
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) writeFileSync(SCHEMA_FILE, schemaText());
