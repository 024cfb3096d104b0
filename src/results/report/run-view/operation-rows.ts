import type { OutcomeName } from '../../words/describe-operation.js';
import { OUTCOMES, operationText } from '../../words/describe-operation.js';
import type { OperationColumns } from './run-view.js';

export function outcomeOf(operations: OperationColumns, row: number): OutcomeName {
  return OUTCOMES[operations.outcome[row] ?? 0] ?? 'ok';
}

export function columnTextOf(operations: OperationColumns, column: 'f' | 'key' | 'node', row: number): string {
  return operations.words[operations[column][row] ?? 0] ?? '';
}

export function textOf(operations: OperationColumns, row: number): string {
  return operationText({
    f: columnTextOf(operations, 'f', row),
    key: columnTextOf(operations, 'key', row),
    argument: operations.argument[row] ?? '',
    result: operations.result[row] ?? '',
    outcome: outcomeOf(operations, row),
  });
}
