import type { Behaviour } from '../../../core/ports/traitors.js';
import { badNewView } from './bad-new-view.js';
import { boundaryValues } from './boundary-values.js';
import { censorClient } from './censor-client.js';
import { collude } from './collude.js';
import { conflictingVotes } from './conflicting-votes.js';
import { delay } from './delay.js';
import { equivocate } from './equivocate.js';
import { forgedSender } from './forged-sender.js';
import { fuzz } from './fuzz.js';
import type { BehaviourHooks } from './hooks.js';
import { lyingCheckpoint } from './lying-checkpoint.js';
import { malformed } from './malformed.js';
import { misquote } from './misquote.js';
import { mute } from './mute.js';
import { replayOldView } from './replay-old-view.js';
import { selectivelySilent } from './selectively-silent.js';
import { silent } from './silent.js';
import { staleCertificate } from './stale-certificate.js';
import { tamperRequest } from './tamper-request.js';
import type { TraitorTools } from './tools.js';
import { twin } from './twin.js';
import { usurp } from './usurp.js';
import { withhold } from './withhold.js';
import { wrongDigest } from './wrong-digest.js';

const BEHAVIOURS: Readonly<Record<Behaviour, (tools: TraitorTools) => BehaviourHooks>> = {
  equivocate,
  silent,
  'selectively-silent': selectivelySilent,
  'wrong-digest': wrongDigest,
  'conflicting-votes': conflictingVotes,
  'forged-sender': forgedSender,
  'replay-old-view': replayOldView,
  'tamper-request': tamperRequest,
  'censor-client': censorClient,
  delay,
  'lying-checkpoint': lyingCheckpoint,
  'bad-new-view': badNewView,
  collude,
  twin,
  usurp,
  'stale-certificate': staleCertificate,
  fuzz,
  mute,
  withhold,
  malformed,
  misquote,
  'boundary-values': boundaryValues,
};

export function hooksOf(behaviour: Behaviour, tools: TraitorTools): BehaviourHooks {
  return BEHAVIOURS[behaviour](tools);
}
