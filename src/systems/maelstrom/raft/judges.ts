import { AssayError, type Wires } from 'assay/plugin';
import { parseMapping, TUTORIAL_MAPPING } from '../../messages/raft/mapping.js';
import { raftObserver } from '../../messages/raft/observer.js';
import type { Observer } from '../observer.js';
import type { Options } from '../options.js';
import { StdoutStepChecker } from './own-steps.js';

/**
 * Returns a function that creates the observers that check one run against Raft's specification.
 *
 * @throws AssayError if `mapping` names a file that is missing or is not a valid mapping
 */
export function raftJudges(
  { mapping: option, durable }: Pick<Options, 'mapping' | 'durable'>,
  readText: (path: string) => string,
): (wires: Wires) => Observer[] {
  if (option === '')
    throw new AssayError('bad-option', '--mapping is empty', 'Give auto, none, tutorial or a JSON file.');
  const mapping =
    option === 'auto' || option === 'none'
      ? option
      : option === 'tutorial'
        ? TUTORIAL_MAPPING
        : parseMapping(readText(option), option);
  return (wires) => {
    const { nodes, workload, mayHaveFailedWrite, votersAt, raftWire } = wires;
    const save: Wires['save'] = (file, line) => wires.save(file, line);
    const ofMessages =
      mapping === 'none'
        ? []
        : [raftObserver({ nodes, mapping, save, durable, workload, mayHaveFailedWrite, votersAt, raftWire })];
    return [...ofMessages, new StdoutStepChecker(nodes, save, durable)];
  };
}
