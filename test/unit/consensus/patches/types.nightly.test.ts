import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { expect, it } from 'vitest';
import { applyPatch } from '../../../../src/consensus/patches/apply.js';
import { ALL_MUTANTS } from '../../../support/patches.js';

const ROOT = fileURLToPath(new URL('../../../../', import.meta.url));
const DECLARATION = '\ndeclare function tookEffect(protocol?: object): true;\n';

const { config } = ts.readConfigFile(`${ROOT}tsconfig.json`, ts.sys.readFile);
const options = { ...ts.convertCompilerOptionsFromJson(config.compilerOptions, ROOT).options, types: [], noEmit: true };
const disk = ts.createCompilerHost(options);
const parsed = new Map<string, ts.SourceFile | undefined>();

/** The type errors in the files that a patch changes. */
function errorsOf(patch: string): string[] {
  const changed = applyPatch(patch, (file) => readFileSync(ROOT + file, 'utf8'));
  const texts = new Map([...changed].map(([file, text]) => [ROOT + file, text + DECLARATION]));
  const getSourceFile: ts.CompilerHost['getSourceFile'] = (path, version) => {
    const text = texts.get(path);
    if (text !== undefined) return ts.createSourceFile(path, text, version);
    if (!parsed.has(path)) parsed.set(path, disk.getSourceFile(path, version));
    return parsed.get(path);
  };
  // Node's types take long to load, and only the host's files need them.
  const types = patch.includes('--- src/consensus/node/') ? ['node'] : [];
  const program = ts.createProgram([...texts.keys()], { ...options, types }, { ...disk, getSourceFile });
  return [...texts.keys()]
    .map((path) => program.getSourceFile(path))
    .flatMap((file) => [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)])
    .map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, '\n'));
}

it.each(ALL_MUTANTS)('the source with $name has no type error', ({ patch }) => {
  expect(errorsOf(patch)).toEqual([]);
});

it('a patch that uses a missing field has a type error', () => {
  const patch = '--- src/consensus/raft/raft.ts\n@@\n-    this.emitted = 0;\n+    this.missing = 0;';
  expect(errorsOf(patch)).toEqual([expect.stringContaining("'missing' does not exist")]);
});
