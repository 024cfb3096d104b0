/** `JSON.parse` would round large integers, so they first get the form that Quint's trace format has for them. */
export function parseExactly(text: string): unknown {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  const exact = text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, (token) =>
    /^-?\d{16,}$/.test(token) ? `{"#bigint":"${token}"}` : token,
  );
  return JSON.parse(exact);
}
