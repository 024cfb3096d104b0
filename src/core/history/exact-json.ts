/** Parses JSON without rounding large integers. They become `{"#bigint":"…"}`, as in Quint's trace format. */
export function parseExactly(text: string): unknown {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  const exact = text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, (token) =>
    /^-?\d{16,}$/.test(token) ? `{"#bigint":"${token}"}` : token,
  );
  return JSON.parse(exact);
}
