import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { parseEditedJson } from './edited-json.js';
import type { ResultsStore, RunFolder } from './results.js';
import { runOptionsSchema } from './run-record.js';

const FILE = 'doctor.json';

const examinationSchema = z.object({ options: runOptionsSchema, step: z.string(), endUs: z.number() });

/** A failed `assay doctor NAME`: the `options` that repeat it, the `step` that failed, and when its cluster stopped. */
export type DoctorFailure = z.output<typeof examinationSchema>;

export function writeDoctorFailure(folder: RunFolder, examination: DoctorFailure): void {
  folder.write(FILE, `${JSON.stringify(examination, null, 2)}\n`);
}

/**
 * Reads the examination in a results folder. Undefined if that folder holds something else, such as a run.
 *
 * @param name the folder's id or path, or `latest`
 * @throws AssayError `bad-file`
 */
export async function readDoctorFailure(store: ResultsStore, name: string): Promise<DoctorFailure | undefined> {
  const file = [name, join(store.path, name)].map((path) => join(path, FILE)).find(existsSync);
  if (file === undefined) return undefined;
  const wayOut = 'Run `assay doctor` again.';
  return parseEditedJson(file, await readFile(file, 'utf8'), examinationSchema, { what: 'an examination', wayOut });
}
