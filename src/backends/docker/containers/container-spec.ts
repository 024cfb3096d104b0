import type { NodeCommand } from '../../../core/contracts/system.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { StopSignal } from '../../../core/kernel/stop-signals.js';
import type { PublishedPorts } from './published-ports.js';

export interface NodeSpec extends Omit<NodeCommand, 'env'> {
  readonly id: NodeId;
  /** Names that resolve to the node, in addition to its id. The first is its own host name. */
  readonly hostNames?: readonly string[];
  /** Prefix of the container names, unique to the run. */
  readonly prefix: string;
  readonly network: string;
  /** Default: the engine chooses one. */
  readonly address?: string | undefined;
  readonly publishedPorts: PublishedPorts;
  readonly image: string;
  readonly sidecarImage: string;
  /**
   * Present if Assay did not build the image. The server then keeps the image's user and Docker's default capabilities.
   */
  readonly foreign?: {
    /** Whether the server loads the libraries for clock jumps and slow disks. */
    readonly preloads: boolean;
    readonly skipsEntrypoint: boolean;
    readonly dataFolder: string | undefined;
    readonly user?: string | undefined;
    readonly workingFolder?: string | undefined;
  };
  /** The data folder, if the server gets a disk of its own for it. */
  readonly ownDisk?: string | undefined;
  readonly labels: Readonly<Record<string, string>>;
  readonly env: Readonly<Record<string, string>>;
  /** `ANY_CLIENT_PORT` is not published. */
  readonly clientPort: number;
  /** Whether the container only waits for programs, one of which may be its command. */
  readonly idles?: boolean;
  /** The run's volumes, as for `docker run --volume`. */
  readonly binds?: readonly string[];
  /** Whether the command line may change during the run, through {@link NodeContainer.changeCommand}. */
  readonly changeable?: boolean;
  /** Whether the server gets a file to which it writes its protocol steps, for the trace checks. */
  readonly writesSteps?: boolean;
  /** Chooses the signal that asks the server to shut down, given its image's `STOPSIGNAL`. Default: SIGTERM. */
  readonly stopSignal?: (ofImage: string | undefined) => StopSignal;
  /** Whether the adapter names that signal. */
  readonly hasOwnStopSignal?: boolean;
  /** Further ports for clients, by name. */
  readonly namedPorts?: Readonly<Record<string, number>>;
}
