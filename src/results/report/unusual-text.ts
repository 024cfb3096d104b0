import { count, grouped } from '../../core/kernel/count.js';
import { showTime } from '../../core/kernel/units.js';
import type { UnusualFindings, UnusualSign } from '../store/unusual.js';
import {
  describeBaseline,
  describeOptions,
  describeRarity,
  describeSignCaveat,
  fallbackSignsOf,
  functionName,
  strongestSignsOf,
} from '../words/describe-unusual.js';
import { hangingIndent } from './wrap.js';

const MOST = { leads: 5, followers: 2 } as const;

/** What is unusual in a failing run, for the terminal. */
export function renderUnusual(unusual: UnusualFindings, columns = 100): string {
  const leads = [...strongestSignsOf(unusual, MOST.leads), ...fallbackSignsOf(unusual)];
  const basis = describeBaseline(unusual);
  const others = (unusual.signs?.length ?? 0) - leads.length;
  return [
    ...(basis ? [hangingIndent('  ', `What is unusual. ${basis}`, columns)] : []),
    ...leads.map((sign) =>
      hangingIndent(
        '   - ',
        `${showTime(sign.timeUs)}: ${told(sign)}; ${describeRarity(sign, unusual)}${sign.doubt ? `. ${describeSignCaveat(sign)}` : ''}`,
        columns,
      ),
    ),
    ...(others > 0 ? [`     The report has ${count(others, 'weaker sign')}.`] : []),
    ...describeOptions(unusual).map((sentence) => hangingIndent('  ', sentence, columns)),
  ].join('\n');
}

function told({ kind, text, node = 'a node', source, times = 1, followers }: UnusualSign): string {
  const at = source ? ` (${source})` : '';
  if (kind === 'line') return `${node} logs “${text}”${at}${times > 1 ? `, the first of ${grouped(times)} times` : ''}`;
  const named = (followers?.first ?? []).slice(0, MOST.followers).map(({ name }) => `, \`${functionName(name)}\``);
  const more = (followers?.all ?? 0) - named.length;
  return `${node} enters \`${functionName(text)}\`${at}${named.join('')}${more > 0 ? ` and ${grouped(more)} more` : ''}`;
}
