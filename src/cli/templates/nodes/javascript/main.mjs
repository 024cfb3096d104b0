#!/usr/bin/env node
// A key-value store that speaks Maelstrom's protocol: one JSON message on each line of stdin and stdout.
//
// Each node keeps its own values and tells no other node. So only a single-node cluster is linearizable.
import { createInterface } from 'node:readline';

/** @typedef {{ type: string, [field: string]: any }} Body */

// These codes tell the client that its request had no effect.
const NOT_SUPPORTED = 10;
const KEY_DOES_NOT_EXIST = 20;
const PRECONDITION_FAILED = 22;

/** @type {(code: number, text: string) => Body} */
const error = (code, text) => ({ type: 'error', code, text });

class Node {
  nodeId = '';
  /** @type {string[]} All nodes, in the same order everywhere. */
  nodeIds = [];
  lastMsgId = 0;
  /** @type {Map<number, number>} */
  values = new Map();

  /** @type {(dest: string, body: Body) => void} */
  send(dest, body) {
    this.lastMsgId++;
    console.log(JSON.stringify({ src: this.nodeId, dest, body: { ...body, msg_id: this.lastMsgId } }));
  }

  /** @type {(src: string, body: Body) => void} */
  receive(src, body) {
    if ('in_reply_to' in body) return; // Do not reply to a reply.
    const answer = body.type === 'init' ? this.initialize(body) : this.apply(body);
    this.send(src, { ...answer, in_reply_to: body.msg_id });
  }

  /** @type {(request: Body) => Body} */
  initialize(request) {
    this.nodeId = request.node_id;
    this.nodeIds = request.node_ids;
    // Stdout is for messages only. Stderr is the node's log in the report.
    console.error(`${this.nodeId} is one of ${this.nodeIds}`);
    return { type: 'init_ok' };
  }

  /**
   * Performs a client's request and returns the answer.
   *
   * @type {(request: Body) => Body}
   */
  apply({ type, key, value, from, to }) {
    if (!['read', 'write', 'cas'].includes(type)) return error(NOT_SUPPORTED, `unknown type ${type}`);
    if (type === 'write') {
      this.values.set(key, value);
      return { type: 'write_ok' };
    }
    if (!this.values.has(key)) return error(KEY_DOES_NOT_EXIST, `no key ${key}`);
    const current = this.values.get(key);
    if (type === 'read') return { type: 'read_ok', value: current };
    if (current !== from) return error(PRECONDITION_FAILED, `the value is ${current}`);
    this.values.set(key, to);
    return { type: 'cas_ok' };
  }
}

const node = new Node();
for await (const line of createInterface({ input: process.stdin })) {
  const { src, body } = JSON.parse(line);
  node.receive(src, body);
}
