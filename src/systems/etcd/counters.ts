import { outcomes } from 'assay/plugin';
import { doneSchema } from './api.js';
import type { OperationHandlers } from './operations.js';
import { putRequest, readModifyWrite } from './updates.js';

/** The operations on counters, and the generation of unique ids. */
export function counterOperations(): OperationHandlers {
  return {
    increment: (member, { key, value }) =>
      readModifyWrite(member, [key], (values) => {
        const held = values.get(key) ?? 0;
        const by = value ?? 1;
        if (typeof held !== 'number' || typeof by !== 'number') {
          return { writes: new Map(), outcome: outcomes.fail('not-a-number') };
        }
        return { writes: new Map([[key, held + by]]), outcome: outcomes.ok() };
      }),
    /** Every write gets a unique revision, which serves as the id. */
    async generate(member, { key }) {
      const { path, body } = putRequest(key, '');
      const { header } = await member.write(path, body, doneSchema);
      return outcomes.ok(Number(header.revision));
    },
  };
}
