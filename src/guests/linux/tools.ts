import { createHash, randomUUID } from 'node:crypto';
import { chmodSync, existsSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { packageFolder } from '../../backends/package-files.js';
import { AssayError } from '../../core/kernel/errors.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { cacheFolder } from '../../core/modules/cache-folder.js';
import { localPathOf, queryHost } from '../archive/host.js';
import type { HelperBinary, MachineExtras } from '../guest.js';
import type { LaunchSpec } from './launch.js';

/** They link no C library, because an image may have any, or none. */
const COMMON = ['-O1', '-nostdlib', '-ffreestanding', '-fno-stack-protector', '-s'];
const FLAGS: Readonly<Record<HelperBinary, readonly string[]>> = {
  voidstar: [...COMMON, '-shared', '-fPIC', '-Wl,-soname,libvoidstar.so'],
  'stop-faults': [...COMMON, '-static', '-fno-pie', '-no-pie'],
};

/**
 * The launch with a machine's tools. Each is compiled on first use.
 *
 * @throws AssayError `unsupported` if that fails
 */
export function withTools(launch: LaunchSpec, tools: MachineExtras['tools'] = {}): LaunchSpec {
  const built = Object.entries(tools).map(([path, tool]) => [path, find(tool)]);
  return built.length === 0 ? launch : { ...launch, mounted: { ...Object.fromEntries(built), ...launch.mounted } };
}

/** An archive has the tools that its run has used. Those of another compiler might make other calls. */
function find(tool: HelperBinary): string {
  const path = tryOrUndefined(() => localPathOf(queryHost(tool, [], () => build(tool))));
  return path && existsSync(path) ? path : build(tool);
}

function build(tool: HelperBinary): string {
  const cwd = join(packageFolder(), 'docker');
  const hash = createHash('sha256').update(`${process.arch} ${FLAGS[tool]}`);
  for (const name of [`${tool}.c`, 'sdk-lines.h']) hash.update(readFileSync(join(cwd, name)));
  const path = join(cacheFolder(), `${tool}-${hash.digest('hex').slice(0, 16)}`);
  if (existsSync(path)) return path;
  // Other runs may be doing the same.
  const draft = `${path}.${randomUUID()}`;
  const { failed, stderr, shortMessage } = execaSync('cc', [...FLAGS[tool], '-o', draft, `${tool}.c`], {
    cwd,
    reject: false,
  });
  if (failed)
    throw new AssayError(
      'unsupported',
      `Assay's ${tool}.c cannot be built: ${stderr || shortMessage}`,
      'Install gcc or clang as `cc`.',
    );
  chmodSync(draft, 0o755);
  renameSync(draft, path);
  return path;
}
