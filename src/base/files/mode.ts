// File modes.

export const isExecutable = (mode: number): boolean => (mode & 0o111) !== 0;

/** For writing a file from a source without modes, such as a course or an upload: makes a `#!` script executable. */
export function scriptMode(content: string | Uint8Array): { mode?: number } {
  const start = typeof content === 'string' ? content : String.fromCharCode(...content.subarray(0, 2));
  return start.startsWith('#!') ? { mode: 0o755 } : {};
}
