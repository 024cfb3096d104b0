import { cpSync, existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Checkout } from '../../core/contracts/program.js';
import { AssayError } from '../../core/kernel/errors.js';
import { isFolder } from '../../core/reading/files.js';

/** A temporary copy of a Go program, set up to build against a local checkout of its library. */
export interface Staged {
  readonly folder: string;
  /** Flags of `go build`. */
  readonly flags: readonly string[];
  /**
   * Set if Go finds the checkout through a workspace. Otherwise the copy's `go.mod` names the checkout, and Debian's
   * packages provide the other libraries.
   */
  readonly workspace?: string;
}

/**
 * Copies the program, and the folders named by `replace` in its `go.mod`. The checkout is only read. The checkout's own
 * `go.mod` decides the versions of its dependencies, unless it has none or modules are turned off.
 *
 * @param scratch an empty folder that exists until the build has ended
 * @throws AssayError `bad-file` if the checkout is not of the program's library
 */
export function stage(program: string, checkout: Checkout, scratch: string): Staged {
  const { root, module, library, sources } = identify(checkout);
  const variants = checkout.variants.filter(({ has }) => sources.includes(has));
  const folder = join(scratch, 'program');
  cpSync(program, folder, { recursive: true });
  const imported = variants.find((each) => each.imports)?.imports;
  for (const file of goFilesIn(folder)) {
    const text = readFileSync(file, 'utf8').replaceAll(
      new RegExp(`"${checkout.imported.replaceAll('.', '\\.')}(/\\w+)?"`, 'g'),
      (path, inner = '') => (imported ? `${/(\w+)"$/.exec(path)?.[1]} "${imported}"` : `"${library}${inner}"`),
    );
    writeFileSync(file, text);
  }
  const own = readFileSync(join(program, 'go.mod'), 'utf8');
  const local = [...own.matchAll(/^replace (\S+) => (\.\S+)/gm)].map(([, name = '', path = ''], at) => {
    cpSync(resolve(program, path), join(scratch, `local-${at}`), { recursive: true });
    return { name, path: `../local-${at}` };
  });
  const head = (own.match(/^(module|go) .*$/gm) ?? []).join('\n');
  const flags = variants.length > 0 ? [`-tags=${variants.map(({ tag }) => tag).join(',')}`] : [];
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
  return { folder, flags, workspace };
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
    const sources = goFilesIn(code)
      .map((each) => readFileSync(each, 'utf8'))
      .join('\n');
    if (sources.includes(has))
      return { root: join(top, root), module, library: inner ? `${module}/${inner}` : module, sources };
  }
  throw new AssayError('bad-file', `${top} does not contain a supported version of the library`, wayOut);
}

function goFilesIn(folder: string): string[] {
  return readdirSync(folder)
    .filter((name) => name.endsWith('.go') && !name.endsWith('_test.go'))
    .map((name) => join(folder, name));
}
