import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { ProgramNode } from '../../core/contracts/program.js';
import type { Abilities, System } from '../../core/contracts/system.js';
import { PROCESS_TRAITS } from '../../core/contracts/traits.js';
import { AssayError } from '../../core/kernel/errors.js';
import { readText } from '../../core/reading/read-text.js';
import { type CodeHashes, hashOfBuild } from '../build/build.js';
import type { Backend, BuildRequest, Cluster, ClusterOptions } from '../cluster.js';
import { explainWrongBackend, noAbilities, wrongBackendMessage } from '../wrong-backend.js';
import { adviceOnBuilding, whyWrongPlatform } from '../wrong-platform.js';
import { abilitiesFor } from './abilities.js';
import { type ResolvedCommand, resolveCommand } from './command.js';

/**
 * Clusters of child processes, whose messages the harness carries. Most of its code is loaded when it is used, because a run
 * in the simulator should start fast.
 */
export const processBackend: Backend = {
  name: 'process',
  traits: PROCESS_TRAITS,

  async abilities(system, wanted = [], systemOptions = undefined): Promise<Abilities> {
    const { program } = nodeTraitsOf(system);
    if (!program) return noAbilities(wrongBackendMessage(system));
    if (!wanted.includes('clock-jump')) return abilitiesFor(undefined);
    const { clockLibraryFor } = await import('./faults/clock-library.js');
    const command = systemOptions === undefined ? undefined : resolveCommand(program.program(systemOptions));
    const library = await clockLibraryFor(command);
    return abilitiesFor('reason' in library ? library.reason : undefined);
  },

  async unavailable() {
    if (process.platform !== 'win32') return undefined;
    return { reason: 'Windows lacks the signals and pipes that nodes need', wayOut: 'Run Assay in WSL.' };
  },

  requireStartable(system, systemOptions): void {
    const node = programOf(system);
    resolveCommand(node.program(systemOptions));
    node.protocol(systemOptions, readText);
  },

  build,

  async programHash(wanted): Promise<string> {
    return hashOfBuild(await build(wanted));
  },

  async start(options: ClusterOptions): Promise<Cluster> {
    const node = programOf(options.system);
    const command = resolveCommand(node.program(options.systemOptions));
    const protocol = node.protocol(options.systemOptions, readText);
    const { startCluster } = await import('./start-cluster.js');
    return await startCluster(options, command, protocol).catch((error) => {
      throw explainForeign(error, command);
    });
  },
};

async function build({ system, systemOptions }: BuildRequest): Promise<CodeHashes> {
  const { buildOfCommands, inheritedVariables } = await import('../build/command-build.js');
  const { file, args } = resolveCommand(programOf(system).program(systemOptions));
  return await buildOfCommands([{ words: [file, ...args], env: inheritedVariables() }]);
}

/** A program for another machine is tried first, because the kernel may have an emulator for it. */
function explainForeign(error: unknown, { name, binary }: ResolvedCommand): unknown {
  if (process.platform !== 'linux' || !(error instanceof AssayError) || error.code !== 'not-ready') return error;
  const why = whyWrongPlatform(binary);
  if (why === undefined) return error;
  return new AssayError(error.code, `${error.message}\nNote that ${name} ${why}`, adviceOnBuilding(), { cause: error });
}

function programOf(system: System): ProgramNode {
  const { program } = nodeTraitsOf(system);
  if (program) return program;
  const { what, wayOut } = explainWrongBackend(system);
  throw new AssayError('unsupported', what, wayOut);
}
