export { expect, TestRunner, vi } from 'vitest';

/**
 * Replaces vitest's runner in the bundles of `mutate.ts`, with the functions that tests of pure code need. It starts much faster,
 * which matters because thousands of mutants each run a test or two. It runs the tests named on its command line in that
 * order until one fails.
 */

export type Report =
  | { readonly kind: 'listed'; readonly tests: readonly string[] }
  | { readonly kind: 'begun'; readonly test: string }
  | { readonly kind: 'passed'; readonly test: string; readonly ms: number; readonly entered: readonly string[] }
  | { readonly kind: 'failed'; readonly test: string; readonly why: string };

/** Blocks of the mutated files that run while the tests are loaded. Every test may depend on them. */
const atFirst = new Set<string>();
Object.assign(globalThis, { entered: atFirst });

const tests = new Map<string, () => unknown>();
const titles: string[] = [];

export function describe(title: string, body: () => void): void {
  titles.push(title);
  body();
  titles.pop();
}

const ignore = (): void => {};
const skip = Object.assign(() => {}, { each: () => ignore, for: () => ignore });
describe.skip = skip;
describe.skipIf = (skipped: unknown) => (skipped ? skip : describe);
describe.each = forEachRow(describe);

/** Registers a test. Ignores options and timeouts, which may stand before or after the body. */
export function it(title: string, ...given: readonly unknown[]): void {
  const body = given.find((one) => typeof one === 'function') as () => unknown;
  const name = [...titles, title].join(' > ');
  tests.set(tests.has(name) ? `${name} (${tests.size})` : name, body);
}

function forEachRow(define: (title: string, body: () => void) => void) {
  return (rows: readonly unknown[]) =>
    (title: string, body: (...row: readonly unknown[]) => unknown): void => {
      for (const [index, row] of rows.entries())
        define(`${title} ${index}`, () => body(...(Array.isArray(row) ? row : [row])));
    };
}

it.skip = skip;
it.skipIf = (skipped: unknown) => (skipped ? skip : it);
it.each = forEachRow(it);

it.for =
  (rows: readonly unknown[]) =>
  (title: string, body: (row: unknown) => unknown): void => {
    for (const [index, row] of rows.entries()) it(`${title} ${index}`, () => body(row));
  };

export { it as test };

const afterTest: (() => unknown)[] = [];

export function onTestFinished(clean: () => unknown): void {
  afterTest.push(clean);
}

/** `mutate.ts` ends the process, and removes its temporary files. */
export { ignore as afterAll, ignore as onTestFailed };

/** Runs the tests named on the command line, or lists all tests if none is named. */
export async function run(): Promise<void> {
  if (process.send === undefined) throw new Error('This runs in a process that mutate.ts starts.');
  const tell = (report: Report) => process.send?.(report);
  const chosen = process.argv.slice(2);
  if (chosen.length === 0) tell({ kind: 'listed', tests: [...tests.keys()] });
  for (const test of chosen) {
    tell({ kind: 'begun', test });
    const entered = new Set(atFirst);
    Object.assign(globalThis, { entered });
    const start = process.cpuUsage();
    try {
      await tests.get(test)?.();
      for (const clean of afterTest.splice(0)) await clean();
    } catch (error) {
      tell({ kind: 'failed', test, why: error instanceof Error ? error.message.slice(0, 300) : String(error) });
      return;
    }
    const { user, system } = process.cpuUsage(start);
    tell({ kind: 'passed', test, ms: (user + system) / 1000, entered: [...entered] });
  }
}
