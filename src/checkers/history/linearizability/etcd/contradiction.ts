import type { Anomaly } from '../../../../core/contracts/checker.js';
import { type Micros, showTime } from '../../../../core/kernel/units.js';
import { describeEtcdOperation } from '../../../models/describe-etcd.js';
import type { EtcdRequest, EtcdResponse } from '../../../models/etcd-requests.js';
import type { ClientOperation } from '../client-operation.js';
import { describeInterval } from '../stories/shared-sentences.js';

export type EtcdOperation = ClientOperation<EtcdRequest, EtcdResponse>;

/** An event or a progress notification that a watch received. */
export interface WatchDelivery {
  readonly process: number;
  /** Start of the watch. */
  readonly call: Micros;
  readonly atUs: Micros;
  /** The watch's name in messages, such as "the watch of /pods/* from revision 7". */
  readonly watch: string;
  /** What the watch received, such as "put(a, 1) at revision 9". */
  readonly what: string;
}

/** The source of a fact about the store. */
export type FactSource = EtcdOperation | WatchDelivery;

export function isWatchDelivery(witness: FactSource): witness is WatchDelivery {
  return 'watch' in witness;
}

/** Names a witness in a message, such as "process 3" or "the watch of /pods/* from revision 7". */
export function describeWitness(witness: FactSource): string {
  return isWatchDelivery(witness) ? witness.watch : `process ${witness.process}`;
}

/** Thrown at the first proof that no history of the store explains what the clients saw. */
export class Contradiction extends Error {
  /**
   * @param title what is wrong, without a full stop
   * @param details `key`: the affected key; `kind`: the watch guarantee that is violated; `hint`: a closing sentence
   */
  constructor(
    readonly title: string,
    readonly witnesses: readonly (FactSource | undefined)[],
    readonly details: { readonly key?: string; readonly kind?: string; readonly hint?: string } = {},
  ) {
    super(title);
  }

  /** @param otherwise the anomaly's kind, used if the contradiction's `details` name none */
  anomaly(otherwise: string): Anomaly {
    const { key, kind = otherwise, hint } = this.details;
    const timeOf = (witness: FactSource) => (isWatchDelivery(witness) ? witness.atUs : witness.call);
    const shown = [...new Set(this.witnesses)].filter((each) => each !== undefined);
    // The title begins with the request whose answer is wrong, if it names one.
    const wrong = shown.findLast((each) => this.title.startsWith(`${describeWitness(each)} `)) ?? shown.at(-1);
    shown.sort((left, right) => timeOf(left) - timeOf(right));
    const ends = shown.map((each) => (isWatchDelivery(each) ? each.atUs : (each.return ?? each.call)));
    return {
      kind,
      title: this.title,
      story: [...shown.map((each) => sentenceOf(each, key)), ...(hint === undefined ? [] : [hint])],
      operations: shown.map(({ process, call }) => ({ process, invokeUs: call })),
      ...(wrong && wrong !== shown.at(-1) && { violating: shown.indexOf(wrong) }),
      ...(shown.length > 0 && { fromUs: Math.min(...shown.map(timeOf)), toUs: Math.max(...ends) }),
    };
  }
}

/** The contradiction that `attempt` throws, if it throws one. */
export function catchContradiction(attempt: () => void): Contradiction | undefined {
  try {
    attempt();
    return undefined;
  } catch (error) {
    if (error instanceof Contradiction) return error;
    throw error;
  }
}

function sentenceOf(witness: FactSource, key: string | undefined): string {
  if (isWatchDelivery(witness)) return `${showTime(witness.atUs)}: ${witness.watch} received ${witness.what}.`;
  const { process, input, output, end } = witness;
  const outcome = end === 'ok' ? '' : end === 'fail' ? ', refused' : ', outcome unknown';
  return `${describeInterval(witness)}: process ${process}: ${describeEtcdOperation(input, output, key)}${outcome}.`;
}
