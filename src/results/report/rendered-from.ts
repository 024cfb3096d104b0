import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { z } from 'zod';
import { REPORT_FILE } from '../store/results.js';
import { renderHtml } from './run-html.js';

const DATA = /<script type="application\/gzip" id="data">([^<]*)</;
/** Limits the decompressed size. It is far more than the data of any report. */
const MAX_DATA_BYTES = 256 * 1024 * 1024;
const choicesSchema = z.object({ aroundUs: z.number().optional() });

/** Whether the report in a run's folder is exactly what `assay report` writes for this run, with or without `--around`. */
export async function isRenderedFrom(folder: string): Promise<boolean> {
  try {
    const page = await readFile(join(folder, REPORT_FILE), 'utf8');
    const data = gunzipSync(Buffer.from(DATA.exec(page)?.[1] ?? '', 'base64'), { maxOutputLength: MAX_DATA_BYTES });
    const { aroundUs } = choicesSchema.parse(JSON.parse(data.toString()));
    return page === (await renderHtml(folder, aroundUs === undefined ? {} : { aroundUs }));
  } catch {
    return false;
  }
}
