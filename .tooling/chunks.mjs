// Tells esbuild which modules belong into one chunk. By itself it makes a chunk for each set of entries that share a module,
// and with a hundred entries these are nearly as many as the modules.
import { readFileSync } from 'node:fs';
import { posix, relative, resolve, sep } from 'node:path';

/** A path from the root of the package, as esbuild's metafile has it. */
export const sourcePath = (path) => relative('', path).replaceAll(sep, '/');

/**
 * A plugin of esbuild that joins the modules which the same uses load. It puts a front before each entry and each lazy import,
 * which imports the whole of every chunk of which the module needs a part.
 *
 * @param metafile of a build without this plugin
 * @param uses for each common use of the package, the modules that it starts from
 */
export function joinedChunks({ inputs, outputs }, uses) {
  const importsOf = (file) =>
    inputs[file].imports.flatMap(({ path, kind, external }) =>
      external || kind === 'dynamic-import' || !path.endsWith('.ts') ? [] : [path],
    );
  const closureOf = (roots) => {
    const closure = new Set(roots);
    for (const file of closure) for (const imported of importsOf(file)) closure.add(imported);
    return closure;
  };
  const chunkOf = new Map();
  for (const [index, roots] of uses.entries()) {
    for (const file of closureOf(roots)) chunkOf.set(file, (chunkOf.get(file) ?? 0) | (1 << index));
  }
  // A program runs when it is loaded, so it must not come along with another module of its chunk.
  for (const file of chunkOf.keys()) if (/\/(main|worker)\.ts$/.test(file)) chunkOf.delete(file);
  const importsOfChunks = (files) =>
    [...new Set([...files].flatMap((file) => chunkOf.get(file) ?? []))].map((chunk) => `import 'chunk:${chunk}';`);
  const module = (lines) => ({ contents: lines.join('\n'), resolveDir: '.' });
  return {
    name: 'joined-chunks',
    setup({ onResolve, onLoad }) {
      onResolve({ filter: /^chunk:/ }, ({ path }) => ({ path: path.slice('chunk:'.length), namespace: 'chunk' }));
      onLoad({ filter: /.*/, namespace: 'chunk' }, ({ path }) => {
        const files = [...chunkOf.keys()].filter((file) => chunkOf.get(file) === Number(path));
        return module([...importsOfChunks(files.flatMap(importsOf)), ...files.map((file) => `import './${file}';`)]);
      });
      onResolve({ filter: /^\./ }, ({ path, kind, resolveDir }) => {
        if (kind !== 'entry-point' && kind !== 'dynamic-import') return undefined;
        return { path: sourcePath(resolve(resolveDir, path)).replace(/\.js$/, '.ts'), namespace: 'front' };
      });
      onLoad({ filter: /.*/, namespace: 'front' }, ({ path }) => {
        const hasDefault = Object.values(outputs).some(
          (each) => each.entryPoint === path && each.exports.includes('default'),
        );
        const exports = [`export * from './${path}';`, hasDefault ? `export { default } from './${path}';` : ''];
        const hashbang = /^#!.*/.exec(readFileSync(path, 'utf8')) ?? [];
        return module([...hashbang, ...importsOfChunks(closureOf([path])), ...exports]);
      });
    },
  };
}

/** esbuild lets each file import every chunk that it reaches, and Node resolves each import anew. This drops the implied ones. */
export function withoutImpliedImports(file, text, outputs) {
  const importsOf = (output) =>
    outputs[output].imports.flatMap(({ path, kind, external }) =>
      external || kind === 'dynamic-import' ? [] : [path],
    );
  const implied = new Set(importsOf(file).flatMap(importsOf));
  for (const each of implied) for (const imported of importsOf(each)) implied.add(imported);
  // The lines stay, for the source map.
  return text.replace(/^import "(\.[^"]+)";$/gm, (line, path) =>
    implied.has(posix.join(file, '..', path)) ? '' : line,
  );
}

/** esbuild declares all that is at the top level with `var`. This restores `const`, with which some loops are twice as fast. */
export function withConstants(text) {
  return text.replace(/^\/\/ ((?:src|spec)\/\S+\.ts)\n(?:(?!\/\/ ).*\n)*/gm, (section, file) => {
    const source = readFileSync(file, 'utf8');
    const declares = (keywords, name) => new RegExp(`^(export )?(${keywords}) ${name}\\d*\\b`, 'm').test(source);
    // A name that two modules have gets a number.
    return section.replace(/^var (?=(\w+?)\d* = )/gm, (unchanged, name) =>
      declares('const|class', name) && !declares('let|var', name) ? 'const ' : unchanged,
    );
  });
}
