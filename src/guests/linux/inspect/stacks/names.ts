const MOST_LENGTH = 100;

/** What Go's source has where it calls these. */
const STATEMENTS = new Map([
  ['runtime.selectgo', 'select'],
  ['runtime.chanrecv1', 'chan receive'],
  ['runtime.chanrecv2', 'chan receive'],
  ['runtime.chansend1', 'chan send'],
]);

/** The folders of a package of Go. One that is called `v3` keeps the last. */
const GO_FOLDERS = /^[\w.%/-]*\/(?!v\d+\.)(?=[\w%-]+(\/v\d+)?\.)/;
/** The package and the outer classes of a method of Java, unless its own class has no name. */
const JAVA_SCOPE = /^([a-z]\w*\.){2,}([A-Z]\w*\$(?=[A-Z]))*(?=[A-Z][\w$]*\.[\w$<>]+$)/;
/** The innermost arguments of a template, and the innermost parameters of a function of C++. */
const ARGUMENTS = /(?<=\w)(?<!\boperator)<[^<>]*>/g;
const PARAMETERS = /(?<=[\w…]|operator\(\))(?<!\boperator)\([^()]*\)( const)?/g;

/** The name of a function without what its file and line tell too. */
export function shortName(name: string): string {
  let short = (STATEMENTS.get(name) ?? name).replace(GO_FOLDERS, '').replace(JAVA_SCOPE, '');
  for (let longer = ''; longer !== short; ) {
    longer = short;
    short = longer.replace(ARGUMENTS, '…').replace(PARAMETERS, '');
  }
  short = short.replaceAll('…', '<…>');
  return short.length > MOST_LENGTH ? `${short.slice(0, MOST_LENGTH - 1)}…` : short;
}
