import { findPanics } from '../../backends/crashes/find-panics.js';
import type { SpawnedProgram } from '../guest.js';
import { READ_ONLY_COMPLAINT } from '../image/read-only.js';
import { simulatorLimitIn } from '../linux/refusals.js';
import type { GuestNode } from './guest-node.js';
import { simulatorLimitError } from './limit-error.js';

const LAST_BYTES = 16_384;

/**
 * The same program, but the run ends if it fails and its last words name something that the simulator has refused it.
 * Its failure would otherwise be blamed on the system.
 */
export function endingRunAtLimits(machine: GuestNode, spawned: SpawnedProgram): SpawnedProgram {
  const pieces: Uint8Array[] = [];
  let bytes = 0;
  return {
    ...spawned,
    onOutput(to, piece) {
      pieces.push(Buffer.from(piece.subarray(-LAST_BYTES)));
      bytes += Math.min(piece.length, LAST_BYTES);
      while (bytes > 2 * LAST_BYTES) bytes -= pieces.shift()?.length ?? 0;
      spawned.onOutput(to, piece);
    },
    onEnd(code) {
      const lines = code === 0 ? [] : Buffer.concat(pieces).toString().split('\n');
      // The frames of a stack are indented.
      for (const cause of [findPanics(lines).at(-1)?.reason, lines.findLast((line) => /^\S/.test(line))]) {
        // The supervisor tells of each refusal once, perhaps for an earlier program.
        const limit = cause === undefined ? undefined : simulatorLimitIn(cause, machine.caveats.ofProcess);
        if (!limit) continue;
        const isOfImage = machine.role.rootOf?.(machine.id) && READ_ONLY_COMPLAINT.pattern.test(cause as string);
        const met = isOfImage
          ? { what: `${READ_ONLY_COMPLAINT.what}:\n${cause}`, wayOut: READ_ONLY_COMPLAINT.wayOut }
          : limit;
        const who = `${spawned.args[0] ?? 'the command'} on ${machine.id}`;
        throw simulatorLimitError(who, { kind: 'unsupported', ...machine.heedingVolumes(met) });
      }
      spawned.onEnd(code);
    },
  };
}
