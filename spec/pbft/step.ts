import type { Action, Draft, Guard, Handler, Step } from '../specification.js';
import { failedGuard } from '../steps.js';
import type { Facts } from './facts.js';
import type { Content, PbftMessage } from './messages.js';
import type { Certificate, Replica } from './replica.js';
import type { Setting } from './setting.js';

// biome-ignore lint/suspicious/noExplicitAny: a list of actions has many types of parameters
export type PbftAction<Parameters = any> = Action<Replica, PbftMessage, Facts, Parameters>;
// biome-ignore lint/suspicious/noExplicitAny: a list of handlers has many types of messages
export type PbftHandler<Received = any> = Handler<Replica, PbftMessage, Received>;
export type PbftGuard<Input> = Guard<Replica, Input>;
export type PbftStep = Step<Replica, PbftMessage>;

/**
 * Sends a message to all other honest replicas. Traitors get none, because they know everything that was signed: see
 * {@link Facts}.
 */
export function multicast({ honest }: Setting, { self, sends }: PbftStep, content: Content): void {
  for (const to of honest) if (to !== self) sends.push({ from: self, to, ...content });
}

/** {@link multicast}, specialized for votes, which make up most messages. */
export function multicastVote(
  { honest }: Setting,
  { self, sends }: PbftStep,
  type: 'PrePrepare' | 'Prepare' | 'Commit',
  { view, sequence, digest }: Certificate,
): void {
  for (const to of honest) if (to !== self) sends.push({ from: self, to, type, view, sequence, digest });
}

/**
 * Takes an action as part of the current step, if it is enabled. In a stepwise model, the action is left for a separate
 * step.
 */
export function followWith<Parameters>(
  { bounds }: Setting,
  action: PbftAction<Parameters>,
  node: Draft<Replica>,
  parameters: Parameters,
  step: PbftStep,
): void {
  if (!bounds.stepwise && !failedGuard(action.guards, node, parameters, step.self))
    action.effect(node, parameters, step);
}
