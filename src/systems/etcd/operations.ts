import { AssayError, type ClientContext, type Operation, type Outcome, type z } from 'assay/plugin';
import type { MemberClient } from './api.js';
import type { DefragmentFrequency } from './defragment.js';

export interface EtcdClientOptions {
  readonly reads: 'linearizable' | 'serializable';
  readonly defragment?: DefragmentFrequency;
}

export type EtcdContext = ClientContext<EtcdClientOptions>;

/** How to perform an operation on one member. */
type Perform = (member: MemberClient, operation: Operation & { readonly key: string }) => Promise<Outcome>;

/** Operations by their `f`. Each client creates its own, so they may keep state, such as a lease. */
export type OperationHandlers = Readonly<Record<string, Perform>>;

/**
 * The operation's value, parsed.
 *
 * @throws AssayError `plugin` if the workload passed a value that does not match the schema
 */
export function parseOperationValue<Schema extends z.ZodType>(
  { f, value }: Operation,
  schema: Schema,
): z.output<Schema> {
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  throw new AssayError('plugin', `etcd's ${f} cannot have the value ${JSON.stringify(value)}`, parsed.error.message);
}
