import { describe, expect, it } from 'vitest';
import type { SdkMessage } from '../../../../src/backends/assertions/messages.js';
import { SdkSink } from '../../../../src/backends/assertions/sdk-sink.js';

function read(...writes: (string | [text: string, offset: number])[]): SdkMessage[] {
  const messages: SdkMessage[] = [];
  const sink = new SdkSink((_timeUs, _machine, message) => messages.push(message), 'n1');
  for (const write of writes) {
    const [text, offset] = typeof write === 'string' ? [write] : write;
    sink.write(Buffer.from(text), 0, offset);
  }
  sink.end(0);
  return messages;
}

const line = (fields: object) => `${JSON.stringify({ antithesis_assert: { message: 'm', ...fields } })}\n`;

describe("a machine's lines in Antithesis's format", () => {
  it.each([
    [{ assert_type: 'always', must_hit: true, condition: false }, 'Always', 'false'],
    [{ assert_type: 'always', must_hit: false, display_type: 'Mine', condition: true }, 'AlwaysOrUnreachable', 'true'],
    [{ assert_type: 'sometimes', must_hit: true, condition: false }, 'Sometimes', 'false'],
    [{ assert_type: 'reachability', must_hit: true, condition: true }, 'Reachable', 'true'],
    [{ assert_type: 'reachability', must_hit: false, condition: true }, 'Unreachable', 'false'],
    [{ assert_type: 'reachability', must_hit: false, condition: false, hit: false }, 'Unreachable', 'declared'],
    [{ display_type: 'Always', condition: false }, 'Always', 'false'],
  ])('%j is %s and %s', (fields, type, outcome) => {
    expect(read(line(fields))).toEqual([{ kind: 'assertion', evaluation: { type, message: 'm', outcome } }]);
  });

  it('tell the set-up from other events', () => {
    const lines = '{"antithesis_sdk":{}}\n{"mine":1}\n\n{"antithesis_setup":{"status":"complete"}}\n';
    expect(read(lines).map(({ kind }) => kind)).toEqual(['greeting', 'other', 'set-up']);
  });

  it('are put together by their offsets if two processes write them in pieces', () => {
    const [one, other] = ['Reachable', 'Unreachable'].map((type) => line({ display_type: type })) as [string, string];
    const messages = read([one.slice(0, 9), 0], [other.slice(0, 55), 0], [one.slice(9), 9], [other.slice(55), 55]);
    expect(messages).toMatchObject([{ evaluation: { type: 'Reachable' } }, { evaluation: { type: 'Unreachable' } }]);
  });

  it("may have Python's NaN among their details", () => {
    const text = line({ display_type: 'Unreachable', details: { a: 1, b: 'NaN' } }).replace(':1', ':NaN');
    expect(read(text)).toMatchObject([{ evaluation: { details: '{"a":"NaN","b":"NaN"}' } }]);
  });

  it.each([
    [line({ display_type: 'Always', condition: 'false' }), 'has neither true nor false in `condition`'],
    [line({ display_type: 'always' }), expect.stringContaining('`display_type` among Always')],
    ['{"display_type":"Always","condition":false}\n', 'lacks the key `antithesis_assert`'],
    ['[1]\n', 'is not a JSON object'],
    ['{"antithesis_assert":{', 'has no end'],
  ])('are never dropped in silence: %s', (text, why) => {
    expect(read(text)).toMatchObject([{ kind: 'unreadable', why }]);
  });

  it.each([
    [line({ display_type: 'Always', condition: 'false' }), true],
    ['{"display_type":"Always","condition":false}\n', true],
    ['{"antithesis_assert":{"display_type":"Always","condition":false,"message":"a "b""}}\n', true],
    ['{"antithesis_assert":{"display_ty', false],
    ['{"antithesis_assert":{"display_ty{"antithesis_sdk":{}}\n', false],
    ['oops\n', false],
  ])('%s is a whole assertion that cannot be read: %s', (text, isAssertion) => {
    expect(read(text)).toMatchObject([{ kind: 'unreadable', isAssertion }]);
  });

  it('go on after one that is too long', () => {
    const messages = read('x'.repeat(5 * 2 ** 20), 'x', `x\n${line({ display_type: 'Reachable' })}`);
    expect(messages).toMatchObject([{ why: 'has more than 4 MiB' }, { kind: 'assertion' }]);
  });
});
