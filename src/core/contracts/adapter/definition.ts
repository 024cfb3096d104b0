import type { z } from 'zod';
import type { FaultKind } from '../../ports/faults.js';
import type { OptionsSchema } from '../options.js';
import type { ProgramNode } from '../program.js';
import type {
  CommandContext,
  ContainerNode,
  GuestServer,
  HostedNode,
  ProgramOfClient,
  ServerImage,
  System,
  WrittenCommand,
} from '../system.js';
import type { Administration, ByOptions, Limits, Observation, PromisedGuarantees, Weakness } from '../system-groups.js';

/** Each of these fields as a value, or as a function of the options. */
type EitherWay<Fields, Options> = {
  readonly [Name in keyof Fields]: NonNullable<Fields[Name]> extends (...args: never[]) => infer Value
    ? Fields[Name] | Value
    : ByOptions<Options, Fields[Name]>;
};

/** Like {@link EitherWay}, except for the fields named in `Fixed`. */
type EitherWayBut<Fields, Fixed extends keyof Fields, Options> = EitherWay<Omit<Fields, Fixed>, Options> &
  Pick<Fields, Fixed>;

type ServerFields =
  | 'clientPort'
  | 'ports'
  | 'peerPorts'
  | 'keepsConnections'
  | 'dataFolder'
  | 'startDate'
  | 'gracefulStop'
  | 'checksummedFiles'
  | 'packages'
  | 'immune'
  | 'perNode';

/** A server, as a program or in an image. */
interface ServerDefinition<Options>
  extends EitherWay<Partial<Pick<ContainerNode, ServerFields> & Pick<GuestServer, 'native'>>, Options> {
  /** Default: `container` if there is an `image`, otherwise `guest`. */
  readonly kind?: 'container' | 'guest';
  /**
   * The image with the server, or just its name. A function gets the options. For the nemesis `upgrade`, its argument is also a list of
   * the options of all versions, whose servers the image must contain.
   */
  readonly image?: ByOptions<Options & readonly Options[], ServerImage | string>;
  /** See {@link GuestServer.program}. With an `image` too, the simulator runs the program and Docker the image. */
  readonly program?: ByOptions<Options, string | URL>;
  /**
   * What a node runs. Nodes reach each other by their ids as host names. Default: the program without arguments, or a
   * named image's own command.
   */
  readonly command?: ByOptions<CommandContext<Options>, WrittenCommand>;
  /** The TCP port that `client` and `status` use. */
  readonly clientPort?: ByOptions<Options, number>;
}

export type NodeDefinition<Options> =
  | ServerDefinition<Options>
  | (Omit<HostedNode, 'kind'> & { readonly kind?: 'hosted' })
  | ProgramNode;

export type DeclaredWeaknesses = readonly FaultKind[] | Readonly<Partial<Record<FaultKind, string | Weakness>>>;

type WrittenPromises<Options> = EitherWayBut<
  Partial<PromisedGuarantees<Options>>,
  'consistency' | 'isolation' | 'byzantine',
  Options
>;

interface WrittenLimits<Options> extends EitherWay<Omit<Limits<Options>, 'mayFailUnder'>, Options> {
  /** Kinds of faults that the nodes were not designed for: `['kill']`, or each with its reason. Default: none. */
  readonly mayFailUnder?: ByOptions<Options, DeclaredWeaknesses>;
}

type Actions = 'setUp' | 'afterStart' | 'transferLeadership' | 'changeMembership' | 'runMaintenance' | 'slowApply';
type WrittenAdministration<Options, Prepared> = EitherWayBut<Administration<Options, Prepared>, Actions, Options>;
type WrittenObservation<Options, Prepared> = EitherWayBut<
  Observation<Options, Prepared>,
  'stateDigest' | 'logSteps' | 'traceSpecification' | 'mutants',
  Options
>;

/**
 * A system as its adapter writes it. `name` and `node` are required, and so are `offers` and `client` unless it has
 * `testCommands`. An optional field may be in its group or at the top level, and may be a value or a function of the options.
 *
 * @typeParam Prepared what `setUp` returns. TypeScript infers it if `setUp` stands before the functions that use it.
 */
export interface DeclaredSystem<Schema extends OptionsSchema = OptionsSchema, Prepared = unknown>
  extends Pick<System<Schema, Prepared>, 'name'>,
    Partial<Pick<System<Schema, Prepared>, 'formerNames' | 'description' | 'options' | 'status' | 'traceCheckers'>>,
    Pick<System<Schema, Prepared>, 'companions'>,
    EitherWay<Partial<Pick<System, 'offers' | 'defaultNodes' | 'testCommands'>>, z.output<Schema>>,
    WrittenPromises<z.output<Schema>>,
    WrittenLimits<z.output<Schema>>,
    WrittenAdministration<z.output<Schema>, Prepared>,
    WrittenObservation<z.output<Schema>, Prepared> {
  /** Creates a client, or names a program that serves all clients. */
  readonly client?: System<Schema, Prepared>['client'] | ProgramOfClient<z.output<Schema>>;
  /** How to start a node. */
  readonly node: ByOptions<z.output<Schema>, NodeDefinition<z.output<Schema>>>;
  /** The guarantees that Assay checks, or just the consistency model. Default: `linearizable`. */
  readonly promises?: WrittenPromises<z.output<Schema>> | PromisedGuarantees<z.output<Schema>>['consistency'];
  /** What Assay must not ask of the system. */
  readonly limits?: WrittenLimits<z.output<Schema>>;
  /** What an operator does with the cluster. */
  readonly administration?: WrittenAdministration<z.output<Schema>, Prepared>;
  /** What Assay sees besides the clients' history. */
  readonly observation?: WrittenObservation<z.output<Schema>, Prepared>;
}
