import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { type CodeHashes, partName, scriptsAmong } from '../../backends/build/build.js';
import { buildOfCommands, type CommandLine, inheritedVariables } from '../../backends/build/command-build.js';
import { defaultMachinesOf, type MachineCommand } from '../../backends/build/machines.js';
import type { BuildRequest } from '../../backends/cluster.js';
import { resolveCommand } from '../../backends/process/command.js';
import { optionSetsOf } from '../../backends/upgrades.js';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { Program } from '../../core/contracts/program.js';
import { forNode, imageOf, type NodeCommand, type ServerImage } from '../../core/contracts/system.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { isFolder } from '../../core/reading/files.js';
import { goLibraryKeyOf, isForLinux, loadGuest } from '../load.js';
import { plainVariables } from './env-file.js';
import { programOf, programOfServer } from './programs.js';

/** The code of a cluster's nodes and companions in the simulator. */
export async function buildOfGuests(wanted: BuildRequest): Promise<CodeHashes> {
  const { system } = wanted;
  const { image: container } = nodeTraitsOf(system);
  const versions = optionSetsOf(wanted);
  const parts: CodeHashes[] = [];
  const lines: CommandLine[] = [];
  const met = new Set<string>();
  const isNew = (subject: unknown): boolean => met.size < met.add(JSON.stringify(subject)).size;

  const addProgram = async (program: Program, command: NodeCommand | undefined): Promise<void> => {
    const { file, lockStep } = program;
    if (!isNew([program, command])) return;
    if (lockStep || (isForLinux(program) && !isFolder(file))) lines.push(...linesOf(program, command));
    // The simulator compiles or runs this code itself, and so knows all of it.
    else if (isNew(program)) {
      const name = `${partName(resolve(goLibraryKeyOf(program) ?? file))} (${isForLinux(program) ? 'built for Linux' : 'in the sandbox'})`;
      parts.push({ [name]: (await loadGuest(program)).hash });
    }
  };
  const addImage = async (image: ServerImage, { command }: MachineCommand): Promise<void> => {
    const [program = 'sh'] = command?.command ?? [];
    if (!isNew([image, program])) return;
    const { findRootFs } = await import('../image/find-root.js');
    const { buildOfImage, DPKG_STATUS_FILE } = await import('../../backends/build/images.js');
    const root = await findRootFs({ system: system.name, image, program, onProgress: wanted.onProgress });
    const packageList = (): string =>
      tryOrUndefined(() => readFileSync((root.folder ?? '') + DPKG_STATUS_FILE, 'utf8')) ?? '';
    parts.push(await buildOfImage(image, { digest: root.program.hash, packageList }));
    // This machine's files stand in for the image.
    if (root.folder === undefined) lines.push(...linesOf({ file: root.standIn ?? '', args: [] }, command));
  };

  for (const options of versions) {
    for (const machine of defaultMachinesOf(system, options)) {
      const { id, companion, command } = machine;
      parts.push(scriptsAmong(command?.files));
      if (companion?.program)
        await addProgram(programOfServer({ program: companion.program, native: true }, options), command);
      else if (companion?.image) await addImage(companion.image, machine);
      else if (container) await addImage(imageOf(forNode(container, id), versions), machine);
      else await addProgram(programOf(system, options), command);
    }
  }
  return Object.assign({}, await buildOfCommands(lines), ...parts);
}

function linesOf(program: Program, given: NodeCommand | undefined): CommandLine[] {
  const { command = [], env: own, envFile = '', files = {}, beside = {} } = given ?? {};
  const { file, args } = tryOrUndefined(() => resolveCommand(program)) ?? program;
  const env = { ...(program.lockStep && inheritedVariables()), ...own, ...plainVariables(files[envFile] ?? '') };
  // A configuration or a start script may name a plugin or a jar.
  const named = Object.values(files).flatMap((text) => text.match(/(?<![\w.])\/[\w.+@/*-]+/g) ?? []);
  return [[file, ...args, ...command.slice(1), ...named], ...Object.values(beside)].map((words) => ({ words, env }));
}
