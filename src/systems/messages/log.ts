import {
  type FactMessage,
  type LogHeader,
  type LogLine,
  type LogListener,
  MESSAGE_LOG_FORMAT,
  type NodeFacts,
} from '../../core/contracts/message-log.js';
import type { Wires } from '../../core/contracts/program.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import { LineFile } from './line-file.js';

/** The record of a cluster's messages. It gives each event its line, saves it, and shows it to the judge. */
export class MessageLog<Message extends FactMessage = FactMessage> {
  readonly file: LineFile<LogLine>;

  /** @param save absent if the log is not saved */
  constructor(
    name: string,
    header: LogHeader,
    save: Wires['save'] | undefined,
    private readonly listeners: readonly LogListener<Message>[],
  ) {
    this.file = new LineFile<LogLine>(name, { format: MESSAGE_LOG_FORMAT, ...header }, save);
  }

  noted(timeUs: Micros, node: NodeId, facts: NodeFacts): void {
    const at = { timeUs, line: this.file.add({ node, timeUs, ...facts }) };
    for (const listener of this.listeners) listener.noted(node, facts, at);
  }

  /** Returns the parts of the message with their ids. */
  sent(parts: readonly Omit<Message, 'id'>[]): Message[] {
    const messages = parts.map((part) => {
      const message = Object.assign({ id: this.file.nextLine }, part) as Message;
      this.file.add(message);
      return message;
    });
    for (const listener of this.listeners) listener.sent(messages);
    return messages;
  }

  delivered(timeUs: Micros, parts: readonly Message[]): void {
    const at = { timeUs, line: this.file.nextLine };
    for (const { id } of parts) this.file.add({ delivered: id, timeUs });
    for (const listener of this.listeners) listener.delivered(parts, at);
  }
}
