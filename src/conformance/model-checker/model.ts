import type { AnySpecification, Bounds } from '../../../spec/protocol.js';
import { invariant } from '../../core/kernel/errors.js';
import { loadedProtocol } from './protocol-file.js';
import { PROTOCOLS } from './protocols.js';

/** Identifies a bounded model. Plain data, so that it can be sent to a worker thread. */
export interface BoundedModelId {
  /** The protocol's name: a key of `PROTOCOLS`, or the name of the protocol in `file`. */
  readonly protocol: string;
  /** Path of a user's specification. The thread must have loaded it with `loadProtocol`. */
  readonly file?: string;
  readonly bounds: Bounds;
  /** Name of a defect of the protocol to switch on in the specification. */
  readonly defect?: string;
}

export function specificationOf({ protocol, file, bounds, defect }: BoundedModelId): AnySpecification {
  const found = file === undefined ? PROTOCOLS.get(protocol) : loadedProtocol(file);
  invariant(found, () => `no specification ${protocol}`);
  invariant(defect === undefined || Object.hasOwn(found.defects, defect), () => `no defect ${defect} of ${protocol}`);
  return found.specification(bounds, defect);
}
