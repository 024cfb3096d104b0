import { z } from 'zod';
import { withoutBlanks } from '../../../core/contracts/adapter/blank-fields.js';
import type { ProgramAdminCalls } from '../../../core/contracts/adapter/program-answers.js';
import type { NodeStatus, Operation, Outcome, Value } from '../../../core/history/events.js';
import { asJson } from '../../../core/kernel/as-json.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import type { MembershipReply } from '../../../core/ports/membership.js';
import type { ProbeResult } from '../../../core/ports/probe.js';
import { type ClientProcess, OPERATOR_PREFIX } from './client-process.js';

/** For a status, and for any other request. */
const TIMEOUT_MS = { status: 1000, change: 5000 } as const;

/** Other fields are passed on, as from an adapter's `status`. */
const statusSchema = z.looseObject({
  up: z.boolean().default(true),
  role: z
    .string()
    .toLowerCase()
    // Libraries have further roles, such as learner. Those are left out.
    .transform((role) => ['leader', 'candidate', 'follower'].find((known) => known === role))
    .optional(),
  leader: z.string().optional(),
  term: z.number().optional(),
  commitIndex: z.number().optional(),
  lastIndex: z.number().optional(),
  holdsNoReplica: z.boolean().optional(),
  version: z.string().optional(),
});

const changeSchema = z.object({
  files: z.record(z.string(), z.string()).optional(),
  postponed: z.boolean().optional(),
});

/** Asks a client program for statuses, membership changes and transfers. To the program, these are operations of further clients. */
export class ProgramAdminClient implements ProgramAdminCalls {
  /** For each node: the clients without a request in progress. A new process knows none of them, and needs no `close`. */
  private readonly idle = new Map<NodeId, string[]>();
  private clients = 0;

  constructor(
    private readonly addresses: ReadonlyMap<NodeId, string>,
    private readonly process: () => ClientProcess | undefined,
  ) {}

  get isReady(): boolean {
    return this.process()?.isReady === true;
  }

  readonly status: ProgramAdminCalls['status'] = async (_requests, node, _nodes, _address, prepared) => {
    const outcome = await this.ask(node, { f: 'status', key: node }, prepared, statusSchema);
    if (outcome.type !== 'ok') return { up: false };
    const status = statusSchema.parse(withoutBlanks(outcome.value)) as NodeStatus;
    return status.leader === undefined ? status : { ...status, leader: this.nodeCalled(status.leader) };
  };

  readonly changeMembership: ProgramAdminCalls['changeMembership'] = async (
    _requests,
    leader,
    change,
    _address,
    prepared,
  ): Promise<MembershipReply> => {
    const { node, ...value } = change;
    const outcome = await this.ask(
      leader,
      { f: 'changeMembership', key: node, value },
      prepared,
      changeSchema.nullish(),
    );
    const given = outcome.type === 'ok' ? withoutBlanks(outcome.value) : undefined;
    const { files, postponed } = changeSchema.parse(given ?? {});
    return {
      ...replyOf(`${change.change} ${node}`, outcome),
      ...(files && { files }),
      ...(postponed && { postponed }),
    };
  };

  readonly transferLeadership: ProgramAdminCalls['transferLeadership'] = async (
    _requests,
    leader,
    target,
    _address,
    prepared,
  ) => replyOf(`transfer to ${target}`, await this.ask(leader, { f: 'transferLeadership', key: target }, prepared));

  readonly runMaintenance: ProgramAdminCalls['runMaintenance'] = async (_requests, node, action, _address, prepared) =>
    replyOf(action, await this.ask(node, { f: 'runMaintenance', key: node, value: action }, prepared));

  /** @param schema of a successful answer's value. Any other value is a failure of the program. */
  private ask(node: NodeId, operation: Operation, prepared: unknown, schema?: z.ZodType): Promise<Outcome> {
    const process = this.process();
    if (!process?.isReady) return Promise.resolve({ type: 'fail', error: 'the client program is not running' });
    const idle = getOrAdd(this.idle, node, () => []);
    const client = idle.pop() ?? `${OPERATOR_PREFIX}${++this.clients}`;
    const address = this.addresses.get(node) as string;
    const timeoutMs = operation.f === 'status' ? TIMEOUT_MS.status : TIMEOUT_MS.change;
    const request = { ...operation, client, timeoutMs, nodes: [address], node: address, prepared: asJson(prepared) };
    return new Promise((resolve) => {
      const done = (outcome: Outcome): void => {
        // A library may back off for long after a failure, so that a node which has returned would seem down.
        if (outcome.type === 'ok') idle.push(client);
        else process.close(client);
        resolve(outcome);
      };
      process.ask(request, done, (value) => schema && whyUnfit(value, schema));
    });
  }

  /** A server may name its leader by an address, with the port for its peers. */
  private nodeCalled(name: string): NodeId {
    const hostOf = (address: string): string => address.replace(/:\d+$/, '');
    const [node = name] =
      [...this.addresses].find(([id, address]) => [id, hostOf(address)].includes(hostOf(name))) ?? [];
    return node;
  }
}

function whyUnfit(value: Value | undefined, schema: z.ZodType): string | undefined {
  const [issue] = schema.safeParse(withoutBlanks(value)).error?.issues ?? [];
  return issue && `has a wrong \`${['value', ...issue.path].join('.')}\` (${issue.message})`;
}

function replyOf(what: string, outcome: Outcome): ProbeResult {
  return outcome.type === 'ok'
    ? { confirmed: true, detail: what }
    : { confirmed: false, detail: `${what}: ${outcome.error}` };
}
