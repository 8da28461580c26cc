/** Removes the byte order mark and normalizes line endings to "\n". */
export const plainLines = (text: string): string => text.replace(/^\ufeff/, '').replace(/\r\n?/g, '\n');
