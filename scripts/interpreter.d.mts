/** A hash over what the interpreter is compiled from. */
export function sourceHash(): string;
