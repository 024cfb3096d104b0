import { AssayError } from '../../core/kernel/errors.js';
import type { ProcessExit } from './guest-process.js';

/** The error that ends the run when a guest meets a limit of the simulator. What happened until then is still judged. */
export function simulatorLimitError(
  node: string,
  ending: Extract<ProcessExit, { kind: 'unsupported' | 'spun' }>,
): AssayError {
  const { stack = [] } = ending;
  const where = stack.length > 0 ? `\nThe stack of ${node}:\n${stack.join('\n')}` : '';
  if (ending.kind === 'unsupported')
    return new AssayError('unsupported', `${node} ${ending.what}${where}`, ending.wayOut);
  return new AssayError(
    'spun',
    `${node} runs in a busy loop without waiting for input or a timer, and the simulator cannot preempt it${where}`,
    'If the loop waits for something, let it sleep or block. Or try --backend process, which also shows whether the loop ever ends.',
  );
}
