import { createHash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { type Fragment, html, Markup, withCodeSpans } from './markup.js';
import { STYLE } from './style.js';

/**
 * A whole page in one file. Its content security policy lets it load nothing and run only `script`, so that answers of
 * a hostile server, which the page quotes, can do no harm.
 */
export function renderPage(page: {
  title: string;
  body: Fragment;
  /** The command that wrote the page, by which that command knows its own files. */
  generator?: string;
  /** Rules to add to the common style sheet. */
  style?: string;
  data?: object;
  script?: string;
  /** Whether the script may send requests to the page's own server. */
  asksServer?: boolean;
}): string {
  const scripts =
    page.script === undefined ? "'none'" : `'sha256-${createHash('sha256').update(page.script).digest('base64')}'`;
  const policy = `default-src 'none'; style-src 'unsafe-inline'; script-src ${scripts}; img-src data:; base-uri 'none'; form-action 'none'${page.asksServer ? "; connect-src 'self'" : ''}`;
  // Compressed, because the data makes up most of a report, and campaigns write hundreds of reports.
  const data =
    page.data &&
    html`<script type="application/gzip" id="data">${gzipSync(JSON.stringify(page.data)).toString('base64')}</script>`;
  return html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">${page.generator && html`\n<meta name="generator" content="${page.generator}">`}
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${page.title}</title>
<link rel="icon" href="data:,">
<style>${new Markup(STYLE + (page.style ?? ''))}</style>
</head>
<body>
${withCodeSpans(page.body)}
${data}
${page.script === undefined ? undefined : html`<script>${new Markup(page.script)}</script>`}
</body>
</html>
`.text;
}
