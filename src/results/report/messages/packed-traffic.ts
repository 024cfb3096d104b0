import type { Traffic } from './messages.js';

/** Traffic as a page stores it: by column and with delta-encoded times, which compresses far better. */
export interface PackedTraffic {
  readonly spans: Traffic['spans'];
  readonly messages: Columns<[from: string, to: string, type: string]> & {
    readonly flightUs: readonly (number | null)[];
  };
  readonly steps: Columns<[node: string, name: string]>;
}

interface Columns<Head> {
  readonly heads: readonly Head[];
  readonly contents: readonly string[];
  /** The time since the previous row. */
  readonly afterUs: readonly number[];
}

export function packTraffic({ spans, messages, steps }: Traffic): PackedTraffic {
  return {
    spans,
    messages: {
      heads: messages.map(({ from, to, type }) => [from, to, type]),
      contents: messages.map(({ content }) => content),
      afterUs: messages.map(({ sentUs }, row) => sentUs - (messages[row - 1]?.sentUs ?? 0)),
      flightUs: messages.map(({ sentUs, receivedUs }) => (receivedUs === undefined ? null : receivedUs - sentUs)),
    },
    steps: {
      heads: steps.map(({ node, name }) => [node, name]),
      contents: steps.map(({ content }) => content),
      afterUs: steps.map(({ timeUs }, row) => timeUs - (steps[row - 1]?.timeUs ?? 0)),
    },
  };
}

export function unpackTraffic({ spans, messages, steps }: PackedTraffic): Traffic {
  let sentUs = 0;
  let timeUs = 0;
  return {
    spans,
    messages: messages.heads.map(([from, to, type], row) => {
      sentUs += messages.afterUs[row] ?? 0;
      const flightUs = messages.flightUs[row] ?? null;
      return {
        from,
        to,
        type,
        content: messages.contents[row] ?? '',
        sentUs,
        receivedUs: flightUs === null ? undefined : sentUs + flightUs,
      };
    }),
    steps: steps.heads.map(([node, name], row) => {
      timeUs += steps.afterUs[row] ?? 0;
      return { node, name, content: steps.contents[row] ?? '', timeUs };
    }),
  };
}
