import type { EtcdRequest, EtcdResponse, EtcdResult, EtcdStep } from './etcd-requests.js';

/** Number of keys of a range's result that are shown. */
const SHOWN_KEYS = 4;

/**
 * A request with its response: "range(a) = a=1 (2) at revision 3".
 *
 * @param focus a key that is shown even if the result is shortened
 */
export function describeEtcdOperation(
  request: EtcdRequest,
  response: EtcdResponse | undefined,
  focus?: string,
): string {
  const at = response === undefined || response.revision === 0 ? '' : ` at revision ${response.revision}`;
  if (request.f === 'compact') return `compact(${request.revision})`;
  if (request.f === 'defragment') return request.f;
  if (request.f !== 'txn') return `${request.f} ${request.lease}${at}`;
  const { txn, past } = response ?? {};
  const steps = (txn?.failure ? request.otherwise : request.then).map((step, index) =>
    describeStep(step, past ?? txn?.results[index], request.asOf, focus),
  );
  const conditions = request.conditions
    .map(({ key, revision, version }) => (version === 0 ? `${key} at ${revision}` : `${key} has version ${version}`))
    .join(', ');
  const outcome = txn === undefined ? '' : txn.failure ? ' (false)' : ' (true)';
  return `${conditions === '' ? '' : `if ${conditions}${outcome}: `}${steps.join(', ') || 'nothing'}${at}`;
}

function describeStep(step: EtcdStep, result: EtcdResult | undefined, asOf: number, focus?: string): string {
  switch (step.kind) {
    case 'range': {
      const { start, end, limit, wants } = step;
      const asked = [
        end === '' ? start : `${start}…${end}`,
        ...(limit > 0 ? [`limit ${limit}`] : []),
        ...(asOf > 0 ? [`as of revision ${asOf}`] : []),
      ].join(', ');
      if (wants === 'count') return `count(${asked})${result ? ` = ${result.count}` : ''}`;
      return `range(${asked})${result ? ` = ${describeFound(result, focus)}` : ''}`;
    }
    case 'put':
      return `put(${step.key}, ${step.value}${step.lease === '' ? '' : `, lease ${step.lease}`})`;
    case 'delete':
      return `delete(${step.key})${result?.deleted === 0 ? ' of nothing' : ''}`;
  }
}

function describeFound({ found, count }: EtcdResult, focus: string | undefined): string {
  const shown =
    found.length > SHOWN_KEYS && focus !== undefined
      ? found.filter(({ key }) => key === focus)
      : found.slice(0, SHOWN_KEYS);
  const texts = shown.map(
    ({ key, value, revision }) => `${key}${value === undefined ? '' : `=${value}`} (${revision})`,
  );
  if (shown.length < found.length) texts.push(`${found.length - shown.length} other keys`);
  return `${texts.join(', ') || 'nothing'}${count === found.length ? '' : `, count ${count}`}`;
}
