import {
  type Answer,
  formatDuration,
  type Micros,
  type NodeId,
  type Operation,
  originalOf,
  type Wires,
  type z,
} from 'assay/plugin';
import { readAnswer } from './answers.js';
import type { ClientRpcs } from './calls.js';
import type { MaelstromWorkload, NodeConnection, OperationHandler, RequestResult } from './dialect.js';
import type { Body, TrackedMessage } from './message.js';
import type { TraitorAvoidance } from './traitors.js';
import { type ProtocolViolations, quoted } from './violations.js';
import type { WrongWorkloadDetector } from './workload-fit.js';

interface Context {
  readonly wires: Pick<Wires, 'clock' | 'random'>;
  readonly calls: ClientRpcs;
  readonly violations: ProtocolViolations;
  readonly traitors: TraitorAvoidance;
  readonly fit: WrongWorkloadDetector;
  readonly newClient: MaelstromWorkload['client'];
  readonly isReady: (node: NodeId) => boolean;
}

/** Performs the operations of the run's clients, in the messages of its workload. */
export class Clients {
  private readonly performers = new Map<string, OperationHandler>();

  constructor(private readonly context: Context) {}

  /** @param timeoutUs for each request of the operation */
  async perform(client: string, own: NodeId, operation: Operation, timeoutUs: Micros): Promise<Answer> {
    const { newClient, wires, fit, traitors } = this.context;
    const isAimed = operation.node !== undefined;
    const twin = isAimed ? undefined : traitors.nextTwin();
    const machine = twin ?? traitors.standInFor(client, own, isAimed || !this.performers.has(client));
    const node = originalOf(machine);
    const perform = this.performers.get(client) ?? newClient({ node, random: wires.random.fork(client) });
    this.performers.set(client, perform);
    const conversation: NodeConnection = {
      ask: async (request, fields) => {
        const answer = await this.ask(client, machine, request, fields, timeoutUs, true);
        fit.learn(request.type, answer);
        return answer;
      },
    };
    const outcome = await perform(operation, conversation);
    // Drop the client's state after an `info` outcome, because the run never uses that client again.
    if (outcome.type === 'info') this.performers.delete(client);
    return { ...outcome, node };
  }

  /** @param isWary whether the client disbelieves traitors */
  async ask<Fields>(
    client: string,
    node: NodeId,
    request: Body & { readonly type: string },
    fields: z.ZodType<Fields>,
    timeoutUs: Micros,
    isWary = false,
  ): Promise<RequestResult<Fields>> {
    const { calls, violations, wires, isReady, traitors } = this.context;
    // Only an unknown outcome makes a client leave a traitor.
    if (!isReady(node)) return { type: traitors.has(node) ? 'info' : 'fail', error: `${node} is not running` };
    let liar: string | undefined;
    const ends = (answer: TrackedMessage): boolean => {
      liar = isWary ? traitors.behind(answer, node) : undefined;
      if (liar !== undefined) traitors.unbelieved++;
      // An honest node may still answer for itself.
      return liar === undefined || traitors.has(node);
    };
    const message = await calls.call(client, node, request, timeoutUs, ends);
    if (liar !== undefined) return { type: 'info', error: `the answer rests on the traitor ${liar}` };
    if (!message) return { type: 'info', error: `no answer within ${formatDuration(timeoutUs)}` };
    const answer = readAnswer(request.type, message.body, fields);
    if (answer.type !== 'malformed') return answer;
    violations.add({
      kind: 'malformed-answer',
      timeUs: wires.clock.nowUs(),
      node: message.writer,
      what: `answered \`${request.type}\` with ${answer.problem}`,
      text: JSON.stringify(message.body),
      more: [`${client} had asked ${node}: ${quoted(JSON.stringify(request))}`],
    });
    return { type: 'info', error: `an answer with ${answer.problem}` };
  }
}
