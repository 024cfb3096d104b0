import { AssayError } from '../../../core/kernel/errors.js';
import type { MachineId } from '../../../core/ports/programs.js';
import { SDK_FOLDER } from '../../assertions/sdk-files.js';
import type { OwnedVolume } from '../../start-and-volumes/volume-owners.js';
import type { Engine } from '../engine/engine.js';
import { settleAllOrThrow } from '../engine/settle-all.js';
import { BORROWED_TOOLS_DIR } from './borrowed-tools.js';

/** Where the keeper has the volumes that the adapter names. */
const SHARED = '/assay/volumes';

interface Needs {
  /** Whether an image lacks Assay's tools. */
  readonly tools: boolean;
  readonly sdk: boolean;
  readonly shared: readonly OwnedVolume[];
}

/**
 * The volumes that several containers of a run mount. They start empty, and are removed with the run. One sidecar, the
 * keeper, has them all.
 */
export class RunVolumes {
  constructor(
    private readonly engine: Engine,
    private readonly run: string,
    private readonly needs: Needs,
  ) {}

  async create(Labels: Record<string, string>): Promise<void> {
    const create = (Name: string) =>
      this.engine.ask(`create the volume ${Name}`, (docker) => docker.createVolume({ Name, Labels }));
    await settleAllOrThrow(this.ofKeeper.map((bind) => create(bind.slice(0, bind.indexOf(':')))));
  }

  /** The keeper's mounts. The engine fills the volume of the tools from its image. */
  get ofKeeper(): string[] {
    const { tools, shared } = this.needs;
    return [
      ...(tools ? [`${this.run}-tools:${BORROWED_TOOLS_DIR}`] : []),
      ...this.ofSdk,
      ...shared.map((_, index) => `${this.run}-volume-${index}:${SHARED}/${index}`),
    ];
  }

  of(machine: MachineId, isForeign: boolean): string[] {
    const shared = this.needs.shared.flatMap(({ mounts }, index) =>
      mounts
        .filter((mount) => mount.machine.id === machine)
        .map(({ path, isReadOnly }) => `${this.run}-volume-${index}:${path}:${isReadOnly ? 'ro' : 'rw'}`),
    );
    return [...(isForeign ? [`${this.run}-tools:${BORROWED_TOOLS_DIR}:ro`] : []), ...this.ofSdk, ...shared];
  }

  /**
   * Lets every user write to the adapter's volumes. Call it before the machines are created: if an image has the folder,
   * the engine then gives the volume its files, owner and permissions.
   */
  async openToAll(keeper: string): Promise<void> {
    const folders = this.needs.shared.map((_, index) => `${SHARED}/${index}`);
    if (folders.length === 0) return;
    const { exitCode, output } = await this.engine.execute(keeper, '0:0', ['chmod', '777', ...folders]);
    if (exitCode !== 0) throw new AssayError('harness', `${keeper} cannot open the volumes: ${output.trim()}`);
  }

  private get ofSdk(): string[] {
    return this.needs.sdk ? [`${this.run}-sdk:${SDK_FOLDER}`] : [];
  }
}
