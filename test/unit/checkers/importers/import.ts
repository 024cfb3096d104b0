import { createImporter, detectFormat, type ImportedFormat } from '../../../../src/checkers/importers/formats.js';
import type { ImportOptions } from '../../../../src/checkers/importers/importer.js';
import type { RunEvent } from '../../../../src/core/history/events.js';

export interface Imported {
  readonly events: RunEvent[];
  readonly notes: string[];
}

/** Imports a history that arrives in pieces of `size` characters. */
export function imported(
  text: string,
  { format, size = text.length, ...options }: ImportOptions & { format?: ImportedFormat; size?: number } = {},
): Imported {
  const detected = format ?? detectFormat(text, 'h');
  if (detected === 'assay') throw new Error('this is no history of another tool');
  const reader = createImporter(detected, 'h', options);
  const events: RunEvent[] = [];
  for (let at = 0; at < text.length; at += Math.max(1, size)) {
    events.push(...reader.push(text.slice(at, at + Math.max(1, size))));
  }
  events.push(...reader.finish());
  return { events, notes: reader.notes() };
}

/** The events without the fields that all of them have. */
export function brief({ events }: Imported): object[] {
  return events.map((event) => {
    const { timeUs: _, ...rest } = event;
    return rest;
  });
}
