import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { eventsOf } from '../../../../src/conformance/follow/events.js';
import { type CheckerOptions, checkEvents } from '../../../../src/conformance/quint/checker.js';
import { type ModuleChoice, QuintSpecification } from '../../../../src/conformance/quint/specification.js';
import type { CheckResult } from '../../../../src/core/contracts/checker.js';
import { temporaryFolder } from '../../../support/program.js';

export const COMMIT = fileURLToPath(new URL('commit.qnt', import.meta.url));

/** Writes files to a folder that is removed after the test. Returns their paths. */
export function written(files: Readonly<Record<string, string | Buffer>>): string[] {
  const folder = temporaryFolder();
  return Object.entries(files).map(([name, text]) => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  });
}

/** A text as Windows PowerShell writes it. */
export function inUtf16(text: string): Buffer {
  return Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`, 'utf16le');
}

/** A specification of one module with these declarations. */
export function specified(declarations: string, choice?: ModuleChoice): QuintSpecification {
  const [file = ''] = written({ 'my.qnt': `module my {\n${declarations}\n}` });
  return new QuintSpecification(file, choice);
}

/** Checks events as if they were the lines of log1, log2 and so on. */
export function checkFiles(
  specification: QuintSpecification,
  files: readonly (readonly unknown[])[],
  options: CheckerOptions = {},
  notes: string[] = [],
): CheckResult {
  const events = files.map((lines, index) => {
    const records = lines.map((json, at) => ({ json, line: at + 1, place: `log${index + 1}, line ${at + 1}` }));
    return eventsOf(`log${index + 1}`, records, notes);
  });
  return checkEvents(specification, events, options, notes);
}

export function check(
  specification: QuintSpecification,
  events: readonly unknown[],
  options?: CheckerOptions,
): CheckResult {
  return checkFiles(specification, [events], options);
}

/** The title and the story of each anomaly, without the folders of files. */
export function told({ anomalies }: CheckResult): string[] {
  return anomalies.flatMap(({ title, story }) => [title, ...story]).map((line) => line.replace(/\(\/[^,]*\//g, '('));
}
