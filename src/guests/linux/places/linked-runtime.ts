import type { SymbolBody } from './symbols.js';

/** A function that is in a file only if the library of C, or that of C++, was linked statically. */
const SIGNS: readonly string[] = ['__libc_start_main', '__gxx_personality_v0'];

/** Names that C reserves, and the symbols of `std`, of `__gnu_cxx` and its like, and of `new` and `delete`. */
const RESERVED = /^_(?![ZR])|^_Z(GTt|T[hv]\w+?_)?(N[KO]?)?(S[a-z]|\d+__|[nd][wal])/;

/**
 * Whether an address is in a statically linked library of C or C++. Names such as `malloc` do not tell. But compilers
 * name these libraries last, and linkers keep that order.
 */
export function runtimeAddressTest(symbols: readonly SymbolBody[]): (address: number) => boolean {
  const main = symbols.find(({ name }) => name === 'main')?.address;
  const sign = least(symbols.filter(({ name }) => SIGNS.includes(name)));
  if (main === undefined || sign === Number.POSITIVE_INFINITY || sign < main) return () => false;
  // The objects in a distribution's archive do not name their sources.
  const isOfArchive = ({ unit }: SymbolBody): boolean => /\.l?o$/.test(unit?.name ?? '');
  const reserved = symbols.filter(({ name }) => RESERVED.test(name));
  // `sin` is another name of `__sin`.
  const aliased = new Set(reserved.map(({ address }) => address));
  const lastOwn = symbols
    .filter(({ address, unit }) => address < sign && !unit && !aliased.has(address))
    .reduce((most, { address }) => Math.max(most, address), main);
  // The program's own objects have weak instances of the library's templates.
  const sure = [...reserved.filter(({ unit, isWeak }) => !unit && !isWeak), ...symbols.filter(isOfArchive)];
  const first = Math.min(sign, least(sure.filter(({ address }) => address > lastOwn)));
  // What runs seldom, or only at the start, lies before all other code.
  const units = new Set(symbols.flatMap(({ address, unit }) => (address >= first && unit) || []));
  const start = symbols.find(({ name }) => name === '_start')?.address ?? main;
  const early = symbols.filter(
    (each) => each.address < start && each.unit && (units.has(each.unit) || isOfArchive(each)),
  );
  const addresses = new Set(early.map(({ address }) => address));
  return (address) => address >= first || addresses.has(address);
}

function least(symbols: readonly SymbolBody[]): number {
  return symbols.reduce((lowest, { address }) => Math.min(lowest, address), Number.POSITIVE_INFINITY);
}
