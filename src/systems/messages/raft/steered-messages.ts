import type { PartialMessage } from 'assay/plugin';
import { factsOfRaft, type RaftSaid } from '../../../core/history/raft/facts.js';
import { type FieldFinder, normalizeName, stemsOf, wholeNumberIn } from './fields.js';
import { isId } from './open-requests.js';
import { isTimeoutNow } from './other-messages.js';
import type { Written } from './traffic.js';

/**
 * What the steps get of a message. The checks drop a pre-vote with a type of its own, but a step needs it to decide who
 * campaigns.
 */
export function steeredFactsOf(written: Written, names: FieldFinder): RaftSaid | undefined {
  const { readings, body, answers, request, group } = written;
  const logged = readings[0]?.logged;
  // A mapping may call it a heartbeat, or ignore it. Some servers give it no term.
  if (body && !answers && isTimeoutNow(String(body.type)))
    return factsOfRaft({ type: 'TimeoutNow', term: logged?.facts.epoch ?? 0 }, logged?.facts.instance ?? group);
  if (logged || !body) return logged;
  const isAnswer = isId(answers) && request?.asks === answers && isPreVote(request);
  if (!isAnswer && !isPreVote(written)) return undefined;
  const fields = names.unwrap(body);
  const granted = names.get(fields, 'RequestVoteResponse', 'granted');
  const term = Number(wholeNumberIn(names.get(fields, 'RequestVote', 'term'))) || 0;
  const preVote: PartialMessage =
    isAnswer || answers || granted !== undefined || stemsOf(String(body.type)).length > 0
      ? { type: 'RequestVoteResponse', preVote: true, term, granted: Boolean(granted) }
      : { type: 'RequestVote', preVote: true, term };
  return factsOfRaft(preVote, group);
}

function isPreVote({ body }: Written): boolean {
  return normalizeName(String(body?.type)).includes('prevote');
}
