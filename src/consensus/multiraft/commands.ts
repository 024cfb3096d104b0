import type { ClientRequest } from '../../core/contracts/protocol.js';
import type { Outcome } from '../../core/history/events.js';
import type { GroupId } from '../../core/history/multiraft/steps.js';
import type { Move } from './range-map.js';

/** Internal commands that a node appends to the logs of its groups. Clients cannot send them. */
export type MapCommand =
  /** A split or move is ignored unless the map is still at `version`, so it never acts on a range that has changed. */
  | { readonly type: 'split'; readonly version: number; readonly slot: number }
  | { readonly type: 'move'; readonly version: number; readonly from: number; readonly target: GroupId }
  | { readonly type: 'finish'; readonly move: number };

export type RangeCommand =
  | { readonly type: 'release'; readonly move: Move }
  | { readonly type: 'take'; readonly move: Move; readonly state: string };

/** Wraps a node's own command for a group's log. */
export function controlRequest(command: MapCommand | RangeCommand): ClientRequest {
  return { operation: { f: command.type, value: JSON.stringify(command) }, extra: command };
}

export const DONE: Outcome = { type: 'ok' };
/**
 * The outcome of a command whose key the group does not serve. The command was not executed, and the node turns this
 * outcome into a redirect for the client.
 */
export const ELSEWHERE: Outcome = { type: 'fail', error: 'range-elsewhere' };
