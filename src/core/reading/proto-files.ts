import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type * as Protobuf from 'protobufjs';
import { AssayError, messageOf } from '../kernel/errors.js';
import { loadPackage } from '../modules/load-package.js';
import { localPath } from './local-path.js';
import { readText } from './read-text.js';

/** The methods that were read so far, by the list of their files. */
const known = new Map<string, ReadonlyMap<string, Protobuf.Method>>();

/**
 * The gRPC methods in some `.proto` files and their imports, by path: `/raft.Peer/AppendEntries`. An import is looked for
 * beside its importer and in the folders above. One that only defines options may be missing.
 *
 * @throws AssayError `bad-file`
 */
export function readGrpcMethods(protos: readonly (string | URL)[]): ReadonlyMap<string, Protobuf.Method> {
  const files = protos.map(localPath);
  const key = files.join('\n');
  const methods = known.get(key) ?? new Map(methodsIn(parseFiles(files)));
  if (methods.size === 0) {
    const wayOut = "In the adapter's `protos`, name the file with the `service` that the servers call on each other.";
    throw new AssayError('bad-file', `there is no gRPC method in ${files.join(', ') || '`protos`'}`, wayOut);
  }
  known.set(key, methods);
  return methods;
}

function parseFiles(listed: readonly string[]): Protobuf.Root {
  const protobuf = loadPackage<typeof Protobuf>('protobufjs');
  const root = new protobuf.Root();
  const [files, missing] = [new Set(listed), new Set<string>()];
  for (const file of files) {
    const wellKnown = protobuf.common.get(file.slice(file.lastIndexOf('google/protobuf/')));
    if (wellKnown) root.addJSON(wellKnown.nested ?? {});
    else
      for (const name of parseFile(protobuf, file, root)) {
        const isListed = listed.some((other) => other.endsWith(join('/', name)));
        const found = protobuf.common.get(name) ? name : findAbove(dirname(file), name);
        if (found === undefined) missing.add(name);
        else if (!isListed) files.add(found);
      }
  }
  // These are extensions of types that were not read, such as gogoproto's options. They do not change the bytes.
  root.deferred = [];
  try {
    root.resolveAll();
  } catch (error) {
    const among = missing.size > 0 ? ` These imports were not found: ${[...missing].join(', ')}.` : '';
    const wayOut = `Add the file that defines it to the adapter's \`protos\`.${among}`;
    throw new AssayError('bad-file', `cannot read ${listed.join(', ')}: ${messageOf(error)}`, wayOut);
  }
  return root;
}

/** Adds a file's definitions to `root`, and returns its imports. */
function parseFile(protobuf: typeof Protobuf, file: string, root: Protobuf.Root): string[] {
  if (!existsSync(file)) {
    const wayOut =
      "Correct the adapter's `protos`. For a file beside it, write: new URL('NAME.proto', import.meta.url)";
    throw new AssayError('bad-file', `there is no file ${file}`, wayOut);
  }
  const text = readText(file);
  try {
    const { imports = [], weakImports = [] } = protobuf.parse(text, root, { keepCase: true });
    return [...imports, ...weakImports];
  } catch (error) {
    const wayOut =
      "Correct the file, or name the `.proto` file from which the server was built in the adapter's `protos`.";
    throw new AssayError('bad-file', `cannot read ${file}: ${messageOf(error)}`, wayOut);
  }
}

function findAbove(folder: string, name: string): string | undefined {
  if (existsSync(join(folder, name))) return join(folder, name);
  return dirname(folder) === folder ? undefined : findAbove(dirname(folder), name);
}

function methodsIn(part: Protobuf.ReflectionObject): [string, Protobuf.Method][] {
  const { methodsArray = [], nestedArray = [] } = part as Partial<Protobuf.Service>;
  return [
    ...methodsArray.map((method): [string, Protobuf.Method] => [`/${part.fullName.slice(1)}/${method.name}`, method]),
    ...nestedArray.flatMap(methodsIn),
  ];
}
