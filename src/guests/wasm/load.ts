import { createHash } from 'node:crypto';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import type { GuestProgram } from '../guest.js';
import { type Limits, TURN_LIMITS } from '../limits.js';
import { SOCKET_FOLDER } from './calls/sockets.js';
import { webAssembly } from './engine.js';
import type { Executor } from './executor.js';
import { UnknownEncoding } from './module/binary.js';
import { patchGo } from './module/go.js';
import { addMetering, limitMemory } from './module/meter.js';
import { type ModuleDeclarations, outlineOf } from './module/outline.js';
import { checkHeader, HOW_TO_COMPILE, requireWasiCommand } from './module/refusals.js';
import { WasiProcess } from './process.js';
import { unwindingExecutor } from './unwinding.js';
import { workerExecutors } from './worker/on-worker.js';

export interface WasiOptions {
  /** If false, Go modules also run on workers. */
  readonly fastPath?: boolean;
  readonly limits?: Partial<Limits>;
}

const LIMITS: Limits = { ...TURN_LIMITS, memoryMiB: 512 };

/**
 * Multipliers for the CPU time limit. A metered guest runs out of fuel long before, so its timeout is only a safety
 * net.
 */
const PATIENCE = { metered: 12, unmetered: 2 } as const;

const PLAIN_GO = {
  why: "with a plain `go build`, Go's net package connects only within its own process",
  wayOut: 'Compile it with `assay build go FOLDER`.',
};

/**
 * Prepares a WASI preview 1 command module for the simulator.
 *
 * @param file its name in errors
 * @throws AssayError `bad-file` or `unsupported` if it is anything else
 */
export async function loadWasi(bytes: Uint8Array, file: string, options: WasiOptions = {}): Promise<GuestProgram> {
  const limits = { ...LIMITS, ...options.limits };
  checkHeader(bytes, file);
  try {
    const outline = outlineOf(bytes);
    requireWasiCommand(outline, file, limits);
    const { way, newExecutor } = await prepare(outline, limits, options.fastPath ?? true);
    const program = { isGo: outline.goVersion !== undefined, limits };
    return {
      hash: createHash('sha256').update(bytes).digest('hex'),
      way,
      ...(program.isGo && !Buffer.from(bytes).includes(`${SOCKET_FOLDER}/`) && { lacksStreams: PLAIN_GO }),
      start: (machine) => new WasiProcess(machine, newExecutor(), program),
    };
  } catch (error) {
    if (error instanceof AssayError) throw error;
    // Find out whose fault the error is. If the engine also rejects the unmodified module, the user's file is invalid;
    // otherwise rethrow our own error.
    await webAssembly.compile(bytes).catch((cause: unknown) => {
      const reason = messageOf(cause).replace('WebAssembly.compile(): ', '');
      const wayOut = `Build it again, or try a newer Node. ${HOW_TO_COMPILE}`;
      throw new AssayError(
        'bad-file',
        `${file} is not valid WebAssembly for Node ${process.version}: ${reason}`,
        wayOut,
      );
    });
    throw error;
  }
}

async function prepare(
  outline: ModuleDeclarations,
  limits: Limits,
  wantsFastPath: boolean,
): Promise<{ way: string; newExecutor: () => Executor }> {
  try {
    const go = outline.goVersion === undefined ? undefined : patchGo(outline, wantsFastPath);
    const module = await webAssembly.compile(addMetering(outline, limits, go?.patch));
    if (go !== undefined && go.obstacle === undefined)
      return {
        way: `WebAssembly, by Go's own unwinding (${outline.goVersion})`,
        newExecutor: unwindingExecutor(module, limits),
      };
    return {
      way: `WebAssembly, on a worker${go === undefined ? '' : ` (${go.obstacle})`}`,
      newExecutor: workerExecutors(module, { ...limits, cpuMs: PATIENCE.metered * limits.cpuMs }),
    };
  } catch (error) {
    if (!(error instanceof UnknownEncoding)) throw error;
    return {
      way: `WebAssembly, on a worker with a timeout (its work cannot be counted: ${error.message})`,
      newExecutor: workerExecutors(await webAssembly.compile(limitMemory(outline, limits)), {
        ...limits,
        cpuMs: PATIENCE.unmetered * limits.cpuMs,
      }),
    };
  }
}
