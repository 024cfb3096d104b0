/** Control characters but tab and newline, and overrides of the text's direction. */
const CONTROL = /[^\P{Cc}\t\n]|[\u202a-\u202e\u2066-\u2069]/gu;

/** The start of a command to a CI system: `::error::` of GitHub, and `##[error]`, `##vso[` and `##teamcity[`. */
const CI_COMMAND = /:(?=:[a-z])(?<=^[^\S\n]*:)|#(?=#(?:vso|teamcity)?\[)/gim;

/** The codes with which Assay itself makes text bold, dim, red, green, yellow or cyan. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: these codes begin with one
const OWN_STYLE = /(\x1b\[(?:1|2|22|3[12369])m)/;

/**
 * Escapes whatever a terminal or a CI system would obey. All output passes here, because any of it may quote a node.
 *
 * @param form `styled` text keeps the styles that Assay uses, and `json` keeps its value
 */
export function printable(text: string, form: 'plain' | 'styled' | 'json' = 'plain'): string {
  if (form === 'styled')
    return text
      .split(OWN_STYLE)
      .map((part, at) => (at % 2 === 1 ? part : printable(part)))
      .join('');
  const escaped = (character: string): string => {
    const code = character.charCodeAt(0).toString(16);
    return code.length > 2 || form === 'json' ? `\\u${code.padStart(4, '0')}` : `\\x${code.padStart(2, '0')}`;
  };
  return text.replaceAll('\r\n', '\n').replace(CONTROL, escaped).replace(CI_COMMAND, escaped);
}
