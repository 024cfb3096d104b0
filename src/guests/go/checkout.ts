import { existsSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Checkout } from '../../core/contracts/program.js';
import { AssayError } from '../../core/kernel/errors.js';
import { isFolder } from '../../core/reading/files.js';
import { copyProgram, oldestGoMod, rewriteImports, type StagedProgram, textOfPackage } from './staged.js';

/**
 * Sets up a copy of the program for a local checkout of its library. The checkout is only read. The checkout's own
 * `go.mod` decides the versions of its dependencies, unless it has none or modules are turned off.
 *
 * @param scratch an empty folder that exists until the build has ended
 * @throws AssayError `bad-file` if the checkout is not of the program's library
 */
export function stageWithCheckout(program: string, checkout: Checkout, scratch: string): StagedProgram {
  const { root, module, library, sources } = identify(checkout);
  const own = readFileSync(oldestGoMod(program), 'utf8');
  const { folder, local } = copyProgram(program, oldestGoMod(program), scratch);
  const flags = rewriteImports(folder, checkout, { path: library, sources });
  const head = (own.match(/^(module|go) .*$/gm) ?? []).join('\n');
  if (process.env.GO111MODULE === 'off' || !existsSync(join(root, 'go.mod'))) {
    symlinkSync(root, join(scratch, 'checkout'));
    const replaced = [...local, { name: module, path: '../checkout' }];
    const lines = [
      head,
      ...(own.match(/\/\/ Debian: .*/g) ?? []),
      ...replaced.map(({ name, path }) => `replace ${name} => ${path}`),
    ];
    writeFileSync(join(folder, 'go.mod'), `${lines.join('\n')}\n`);
    return { folder, flags };
  }
  writeFileSync(join(folder, 'go.mod'), `${head}\n`);
  const used = ['.', ...local.map(({ path }) => path), root].map((path) => `use ${JSON.stringify(path)}\n`);
  const [, version] = [own, readFileSync(join(root, 'go.mod'), 'utf8')]
    .map((text) => /^go (\S+)/m.exec(text)?.[1] ?? '1')
    .sort((left, right) => left.localeCompare(right, 'en', { numeric: true }));
  const workspace = join(folder, 'go.work');
  writeFileSync(workspace, `go ${version}\n${used.join('')}`);
  return { folder, flags, lookup: { env: { GOWORK: workspace, GO111MODULE: 'on' }, args: ['.'], missing: [] } };
}

/** Finds the first of the library's known layouts that matches the checkout. */
function identify({ folder, layouts }: Checkout) {
  const top = resolve(folder);
  const wayOut = `Name the top folder of a checkout of ${[...new Set(layouts.map(({ module }) => module))].join(' or ')}.`;
  if (!isFolder(top)) throw new AssayError('bad-file', `there is no folder ${top}`, wayOut);
  for (const { module, root = '.', inner, has } of layouts) {
    const [file, code] = [join(top, root, 'go.mod'), join(top, root, inner ?? '.')];
    const named = existsSync(file) ? /^module "?([^\s"]+)/m.exec(readFileSync(file, 'utf8'))?.[1] : module;
    if (named !== module || !existsSync(code)) continue;
    const sources = textOfPackage(code);
    if (sources.includes(has))
      return { root: join(top, root), module, library: inner ? `${module}/${inner}` : module, sources };
  }
  throw new AssayError('bad-file', `${top} does not contain a supported version of the library`, wayOut);
}
