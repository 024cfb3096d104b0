import { posix } from 'node:path';
import { getOrAdd } from '../../../core/kernel/maps.js';
import type { SourceFunction } from './body.js';
import type { FileFunctions } from './code.js';
import { ByteReader } from './cursor.js';
import type { Elf } from './elf.js';
import { goBodies } from './go-table.js';
import { type CodeOrigin, originOfPackage } from './own-code.js';

/** The releases of Go 1 whose tables `go-table.ts` was compared with. */
const KNOWN = { oldest: 18, newest: 27 } as const;

/** From Go 1.18, the version follows the head of the build's information. */
const BUILD_INFO = { flags: 15, hasTextsInPlace: 2, version: 32 } as const;

/** Closures and what compilers add. They have no name in the source, so a report does not list them. */
const UNNAMED = /\.(func|gowrap|deferwrap)\d|-(fm|range\d)|\.init(\.\d+)?$|\.glob\./;
const OF_COMPILER = /^(type|go)[:.][.(a-z]\W/;

/** Undefined unless the file is a Go program whose table can be read. */
export function goCode(elf: Elf, binary: string, bodies = goBodies(elf)): FileFunctions | undefined {
  if (!bodies) return undefined;
  const info = elf.bytesOf('.go.buildinfo').toString('latin1');
  const [, named] = /\nmod\t(\S+)/.exec(info) ?? /path\t(?!command-line-arguments)(\S+)\n/.exec(info) ?? [];
  // A build without modules has only the folder of its main package to go by.
  const mainFile = bodies.find(({ name }) => name === 'main.main')?.file ?? '';
  const module = named ?? posix.dirname(mainFile).replace(/.*\/src\//, '');
  const modules = [...info.matchAll(/^dep\t(\S+)\t(\S+)/gm)].map(([, path = '', version]) => ({ path, version }));
  const dependencies = modules.map(({ path }) => path).sort();
  const ofWorkspace = new Set(modules.filter(({ version }) => version === '(devel)').map(({ path }) => path));
  const origins = new Map<string, CodeOrigin>();
  return {
    bodies,
    callees: bodies,
    nameOf: ({ name }) => name,
    packageOf,
    originOf(declared) {
      if (OF_COMPILER.test(declared.name)) return 'standard';
      const path = packageOf(declared);
      const origin = getOrAdd(origins, path, () => originOfPackage(path, module, dependencies));
      if (typeof origin === 'string') return origin;
      const part = `${origin.part}/${posix.basename(declared.file ?? '')}`;
      return ofWorkspace.has(origin.library) ? 'own' : { ...origin, part };
    },
    isListed: (name) => !UNNAMED.test(name),
    limitsOf(counted) {
      const unknown = unknownVersion(elf, binary);
      const unseen = `Assay cannot see the inlined functions of ${binary}, because it cannot read the inlining tables. To turn inlining off, build the program with \`-gcflags=all=-l\`.`;
      return [
        ...(unknown
          ? [
              `${unknown} Assay may misidentify the program's functions. To ignore them, set \`packages: []\` in the adapter.`,
            ]
          : []),
        ...(counted.some(({ inlined }) => !inlined) ? [unseen] : []),
      ];
    },
  };
}

/** Why {@link goCode} has nothing for this file. Undefined if it is not a Go program. */
export function whyNoGoCode(elf: Elf, binary: string): string | undefined {
  if (!elf.section('.go.buildinfo') && !elf.section('.gopclntab')) return undefined;
  const unread = `Assay cannot read Go's table of functions in ${binary}, so it sees only functions that have symbols.`;
  return `${unknownVersion(elf, binary) ?? ''} ${unread}`.trim();
}

function unknownVersion(elf: Elf, binary: string): string | undefined {
  const info = elf.bytesOf('.go.buildinfo');
  const known = `Assay knows Go 1.${KNOWN.oldest} to 1.${KNOWN.newest}, but ${binary} was built with`;
  if (info.length <= BUILD_INFO.version || !(info.readUInt8(BUILD_INFO.flags) & BUILD_INFO.hasTextsInPlace))
    return `${known} ${info.length > 0 ? 'an older version' : 'an unknown version'}.`;
  const cursor = new ByteReader(info, BUILD_INFO.version);
  const length = cursor.varying();
  const version = info.toString('latin1', cursor.at, cursor.at + length);
  const minor = Number(/\bgo1\.(\d+)/.exec(version)?.[1]);
  return KNOWN.oldest <= minor && minor <= KNOWN.newest ? undefined : `${known} ${version}.`;
}

/** `go.etcd.io/bbolt` for `go.etcd.io/bbolt.(*Tx).Commit`. */
function packageOf({ name }: SourceFunction): string {
  const [path = ''] = name.split(/[[(]/, 1);
  return path.slice(0, path.indexOf('.', path.lastIndexOf('/'))).replaceAll('%2e', '.');
}
