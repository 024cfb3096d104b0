/** The contracts whose types the pages import name Node's `Buffer`. A page has no such value. */
type Buffer = Uint8Array;
