import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { hashOfContents } from '../../backends/build/file-hashes.js';
import { librariesOf } from '../../backends/build/shared-libraries.js';
import { type ResolvedCommand, resolveCommand } from '../../backends/process/command.js';
import { adviceOnBuilding, whyWrongPlatform } from '../../backends/wrong-platform.js';
import type { Program } from '../../core/contracts/program.js';
import { AssayError } from '../../core/kernel/errors.js';
import { localPathOf, queryHost } from '../archive/host.js';
import type { GuestProgram } from '../guest.js';
import { sourcesOf } from '../lock-step/sources.js';
import { hostFacts } from './host.js';
import { filesNamedBy } from './launch.js';
import { nodeLaunchOf } from './node-launch.js';
import { NativeProcess } from './process.js';
import { simulatorLimitIn } from './refusals.js';
import { workingSupervisor } from './supervisor.js';

/** @throws AssayError `bad-file` if the program cannot start, `unsupported` if this machine cannot supervise it */
export async function loadNative(program: Program): Promise<GuestProgram> {
  // Check the supervisor before looking for the program: if Assay must relaunch in a container, the programs there
  // differ from this machine's.
  const build = await workingSupervisor();
  const { command, sources, hash, librariesHash } = await queryHost(`the program ${program.file}`, program.args, () =>
    examine(program),
  );
  return {
    hash,
    way: 'a Linux program under the supervisor',
    root: localPathOf('/'),
    sources,
    facts: { librariesHash, processor: describeProcessor(), ...hostFacts() },
    limitIn: simulatorLimitIn,
    start(machine) {
      // Append a server's arguments here, because they are not known until its node starts.
      const args = [...command.args, ...machine.args.slice(1 + program.args.length)];
      return new NativeProcess(build, nodeLaunchOf({ ...command, args }, machine), machine);
    },
  };
}

interface Examined {
  readonly command: ResolvedCommand;
  readonly sources: readonly string[];
  readonly hash: string;
  readonly librariesHash: string;
}

async function examine(program: Program): Promise<Examined> {
  const isJavaScript = program.native && /\.[cm]?js$/.test(program.file);
  const script = isJavaScript ? [program.file] : [];
  const command = resolveCommand({
    file: isJavaScript ? process.execPath : program.file,
    args: [...script, ...program.args],
  });
  refuseForeign(command);
  const sources = sourcesOf([command.file, ...command.args, ...filesNamedBy(command)]);
  const libraries = [command.binary, ...(await librariesOf(command.binary, process.env.LD_LIBRARY_PATH))];
  return { command, sources, hash: hashOfContents(sources), librariesHash: hashOfContents(libraries) };
}

function refuseForeign({ name, binary }: ResolvedCommand): void {
  const why = whyWrongPlatform(binary);
  if (why === undefined) return;
  const wayOut = `${adviceOnBuilding()} Or build it for WASI.`;
  throw new AssayError('unsupported', `the simulator cannot run ${name}, which ${why}`, wayOut);
}

/** Describes the CPU, because programs choose code paths by its features. */
export function describeProcessor(cpuinfo = readFileSync('/proc/cpuinfo', 'utf8')): string {
  const field = (name: string) => new RegExp(`^${name}\\s*: (.*)$`, 'm').exec(cpuinfo)?.[1];
  // Arm has numbers for maker and model.
  const part = field('CPU part');
  const model = part === undefined ? field('model name') : `Arm ${field('CPU implementer')} ${part}`;
  const features = createHash('sha256').update(field('flags') ?? field('Features') ?? '');
  return `${model ?? ''}, features ${features.digest('hex').slice(0, 12)}`;
}
