import type { Anomaly, Checker, CheckResult } from '../../../core/contracts/checker.js';
import { claim } from '../../../core/contracts/property.js';
import { OF_CLIENTS } from '../../../core/contracts/property-catalogue.js';
import { isOperation, type RunEvent, type Value } from '../../../core/history/events.js';
import { OperationPairer } from '../../../core/history/pairing.js';
import { canonicalJson } from '../../../core/kernel/canonical-json.js';
import { count } from '../../../core/kernel/count.js';
import { anomaly, operationOf, showShort } from '../../models/operation.js';

const MAX_ANOMALIES = 3;

/** Checks that each `echo` returned its value: as it is, or in the field `echo` of a message, as Maelstrom records it. */
export function echoes(): Checker {
  return new Echoes();
}

class Echoes implements Checker {
  readonly name = 'echo';
  readonly reads = 'history';
  readonly class = 'safety';
  private readonly pairing = new OperationPairer();
  private readonly anomalies: Anomaly[] = [];
  private asked = 0;
  private answered = 0;
  private wrong = 0;

  observe(event: RunEvent): void {
    if (!isOperation(event)) return;
    const pair = this.pairing.observe(event);
    if (event.kind === 'invoke' && event.f === 'echo') this.asked++;
    if (event.kind !== 'ok' || pair?.invoke.f !== 'echo') return;
    this.answered++;
    const operation = operationOf(pair);
    const { process, asked, answer } = operation;
    const echo = echoIn(answer);
    if ([answer, echo].some((each) => canonicalJson(each) === canonicalJson(asked))) return;
    const title = `process ${process} sent ${showShort(asked)} and got ${showShort(echo)} back`;
    if (this.wrong++ < MAX_ANOMALIES) this.anomalies.push(anomaly('wrong-echo', title, [operation]));
  }

  conclude(): CheckResult {
    const { asked, answered, wrong, anomalies } = this;
    const facts = { answered, unanswered: asked - answered, wrong };
    const base = { checker: this.name, anomalies, facts, properties: [claim(OF_CLIENTS.echo, answered, 'request')] };
    if (answered === 0) {
      const summary = 'No echo came back, so there is nothing to check.';
      return { ...base, verdict: 'unknown', reason: 'thin-evidence', summary };
    }
    const answers = count(answered, 'answer');
    if (wrong > 0) {
      return { ...base, verdict: 'invalid', summary: `Of ${answers}, ${wrong} differed: ${anomalies[0]?.title}.` };
    }
    const others = asked > answered ? ` ${count(asked - answered, 'request')} got an error or no answer.` : '';
    return { ...base, verdict: 'valid', summary: `${answers} repeated what was sent.${others}` };
  }
}

function echoIn(answer: Value): Value {
  return typeof answer === 'object' && answer !== null && 'echo' in answer ? (answer.echo ?? null) : answer;
}
