/** Parses JSON without rounding large integers. They become `{"#bigint":"…"}`, as in Quint's trace format. */
export function parseExactly(text: string): unknown {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  const exact = text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, (token) =>
    /^-?\d{16,}$/.test(token) ? `{"#bigint":"${token}"}` : token,
  );
  return JSON.parse(exact);
}

/** The first integer that JSON.parse would round, in what {@link parseExactly} returned. */
export function firstUnsafeInteger(json: unknown): string | undefined {
  const integers = [...JSON.stringify(json).matchAll(/(?<!\\)"#bigint":"(-?\d+)"/g)].map(([, digits = '']) => digits);
  return integers.find((digits) => !Number.isFinite(Number(digits)) || BigInt(Number(digits)) !== BigInt(digits));
}
