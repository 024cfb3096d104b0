import type { ClusterOptions } from '../../backends/cluster.js';
import type { Companions } from '../../core/contracts/adapter/companions.js';
import type { Program } from '../../core/contracts/program.js';
import type { ServerImage } from '../../core/contracts/system.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { Random } from '../../core/kernel/random.js';
import type { MachineId } from '../../core/ports/programs.js';
import { findRootFs, requireRootFsSource } from '../image/find-root.js';
import { loadGuest, nonLinuxKindOf } from '../load.js';
import { Companion, type LoadedCompanion } from './companion.js';
import type { GuestWorld } from './guest-world.js';
import { programOfServer } from './programs.js';

type Wanted = Pick<ClusterOptions, 'system' | 'systemOptions' | 'nodes' | 'onProgress'>;

/** A cluster's companions, ready to be created. */
export class LoadedCompanions {
  private constructor(readonly all: readonly LoadedCompanion[]) {}

  /** @throws AssayError if a program or an image is missing, or cannot run in the simulator */
  static async load(companions: Companions, wanted: Wanted): Promise<LoadedCompanions> {
    const all: LoadedCompanion[] = [];
    for (const [id, settings] of Object.entries(companions)) {
      if (settings.program !== undefined) {
        all.push({ id, settings, program: await loadGuest(programOf(id, settings.program)), source: undefined });
        continue;
      }
      const search = searchFor(id, settings, wanted);
      const root = await findRootFs(search);
      all.push({ id, settings, program: root.program, source: { image: search.image, root } });
    }
    return new LoadedCompanions(all);
  }

  /** Fails early if {@link load} would lack something, without building an image. */
  static async require(companions: Companions, wanted: Wanted): Promise<void> {
    for (const [id, settings] of Object.entries(companions)) {
      if (settings.program === undefined) await requireRootFsSource(searchFor(id, settings, wanted));
      else await loadGuest(programOf(id, settings.program));
    }
  }

  /** The nodes' facts, with what the companions add. */
  facts(ofNodes: Readonly<Record<string, string>>): Record<string, string> {
    return {
      ...this.all[0]?.program.facts,
      ...ofNodes,
      programHash: [ofNodes.programHash, ...this.all.map(({ program }) => program.hash)].join(', '),
      companions: this.all.map(({ id, program }) => `${id} (${program.way})`).join(', '),
    };
  }

  create(cluster: GuestWorld, random: Random): Map<MachineId, Companion> {
    return new Map(this.all.map((each) => [each.id, new Companion(cluster, each, random.fork(each.id))]));
  }
}

function programOf(id: MachineId, file: string | URL): Program {
  const program = programOfServer({ program: file, native: true }, undefined);
  const other = nonLinuxKindOf(program);
  if (!other) return program;
  const what = `the program of the auxiliary machine ${id} is ${other.kind}, but an auxiliary machine runs only Linux programs`;
  throw new AssayError('unsupported', what, 'Build it for Linux.');
}

function searchFor(id: MachineId, settings: Companions[MachineId], wanted: Wanted): Parameters<typeof findRootFs>[0] {
  const { system, nodes, systemOptions: options, onProgress } = wanted;
  const [program = 'sh'] = settings.command?.({ id, nodes, options }).command ?? [];
  return { system: system.name, image: settings.image as ServerImage, program, onProgress };
}
