import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { z } from 'zod';
import { textOf } from '../../core/reading/encoding.js';
import { isFile } from '../../core/reading/files.js';
import { readBytes } from '../../core/reading/read-bytes.js';
import { parseEditedJson } from './edited-json.js';
import { FORMATS } from './formats.js';
import { RUN_RECORD_FILE } from './results.js';
import { type RunOptions, runOptionsSchema } from './run-record.js';
import { type Schedule, scheduleSchema } from './schedule.js';
import { upgradeSchedule } from './upgrade/schedule.js';

export const SCHEDULE_FILE = 'schedule.json';
export const STORY_FILE = 'story.txt';

export type ScheduledRun = RunOptions & { readonly schedule: Schedule };

const fileSchema = z.preprocess(
  upgradeSchedule,
  runOptionsSchema
    .omit({ nemeses: true })
    .extend({ format: z.literal(FORMATS.schedule), schedule: scheduleSchema })
    .strict(),
);

/** Serializes everything needed to repeat the run, with one line for each fault and operation. */
export function scheduleText({ nemeses: _, schedule, ...options }: ScheduledRun): string {
  const inLines = (value: unknown) =>
    Array.isArray(value) && value.length > 0
      ? `[\n${value.map((item) => `      ${JSON.stringify(item)}`).join(',\n')}\n    ]`
      : JSON.stringify(value);
  const fields = (object: object, indent: string) =>
    Object.entries(object)
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => `${indent}"${name}": ${inLines(value)}`)
      .join(',\n');
  return `{\n${fields({ format: FORMATS.schedule, ...options }, '  ')},\n  "schedule": {\n${fields(schedule, '    ')}\n  }\n}\n`;
}

/** @throws AssayError `not-found` or `bad-file`, naming the file, the line and the key */
export async function readScheduleFile(file: string): Promise<ScheduledRun> {
  const text = textOf(await buffer(readBytes(file)), file);
  const wayOut = `Correct the file, or run \`assay shrink RUN\` to write a new ${SCHEDULE_FILE}.`;
  const { format: _, ...options } = parseEditedJson(file, text, fileSchema, {
    kind: 'schedule',
    what: 'a schedule',
    wayOut,
  });
  return { ...options, nemeses: [] };
}

/** Whether the name is a schedule file. Any other file in a run's folder stands for that run. */
export function isScheduleFile(name: string): boolean {
  if (!isFile(name)) return false;
  return basename(name) === SCHEDULE_FILE || !existsSync(join(dirname(name), RUN_RECORD_FILE));
}
