import { SourceMap } from 'node:module';
import { basename } from 'node:path';
import { messageOf } from '../../core/kernel/errors.js';
import { compileTypeScript } from '../../core/typescript/hooks.js';
import type { CodeFile } from './code.js';

const OF_COMMON_JS = ['require', 'module', '__dirname', '__filename'];

/** @param formatOf detects the format of the file from its JavaScript */
export function readTypeScript(
  path: string,
  source: string,
  formatOf: (code: string) => 'commonjs' | 'module',
): Omit<CodeFile, 'name' | 'links'> {
  try {
    const { code, map } = compileTypeScript(source, basename(path));
    const format = formatOf(code);
    const text = format === 'module' ? withCommonJs(code) + standInsForTypes(source, code) : code;
    return { format, text, ...(map && { lines: sourceLinesOf(code, map) }) };
  } catch (error) {
    return { format: 'commonjs', text: '', flaw: messageOf(error) };
  }
}

/**
 * Provides CommonJS variables such as `require` and `__dirname`: most projects compile to CommonJS, and use them
 * alongside `import`. Line numbers are preserved.
 */
function withCommonJs(code: string): string {
  const isUsed = (name: string) => new RegExp(String.raw`(?<![\w$.])${name}\b`).test(code);
  const isDeclared = (name: string) =>
    new RegExp(String.raw`\b(?:(?:const|let|var|import)\s+(?:[^=;\n]*[{,\s])?|(?:function|as)\s+)${name}\b`).test(code);
  const names = OF_COMMON_JS.filter((name) => isUsed(name) && !isDeclared(name));
  return names.length === 0 ? code : `var { ${names.join(', ')} } = import.meta.commonJs;${code.replace(/^#!.*/, '')}`;
}

/** Adds a dummy export for each exported type, because TypeScript lets a module import a type as if it were a value. */
function standInsForTypes(source: string, code: string): string {
  const declared = source.matchAll(/^export\s+(?:declare\s+)?(?:type|interface)\s+(\w+)/gm);
  const isValue = (name: string) =>
    new RegExp(String.raw`^\s*export\s+(?:(?:async\s+)?\w+\*?\s+|\{[^}]*)\b${name}\b`, 'm').test(code);
  const types = [...new Set([...declared].map((match) => match[1] as string))].filter((name) => !isValue(name));
  if (/^export\s+default\s+interface\b/m.test(source) && !/\bexport\s+default\b/.test(code)) types.push('default');
  return types.length === 0 ? '' : `\nlet $type; export { ${types.map((name) => `$type as ${name}`).join(', ')} };`;
}

function sourceLinesOf(code: string, map: string): number[] {
  const sourceMap = new SourceMap(JSON.parse(map));
  return code.split('\n').map((line, index) => {
    const entry = sourceMap.findEntry(index, line.search(/\S|$/));
    return 1 + ('originalLine' in entry ? entry.originalLine : index);
  });
}
