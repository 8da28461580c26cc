// A strict reader of RFC 4180, independent of the product's writer and of the lenient parser that it uses for rosters.

const field = /(?:"(?<quoted>(?:[^"]|"")*)"|(?<plain>[^",\r\n]*))(?<end>,|\r\n)/y;

/** Throws on a stray quotation mark or line break, invalid Unicode, or rows of different lengths. */
export function readCsv(file: string): string[][] {
  if (/\p{Surrogate}/u.test(file)) throw new Error('the file has a lone surrogate');
  const text = file.replace(/^\ufeff/, '');
  const rows: string[][] = [];
  let row: string[] = [];
  for (let offset = 0; offset < text.length; offset = field.lastIndex) {
    field.lastIndex = offset;
    const { quoted, plain = '', end } = field.exec(text)?.groups ?? {};
    if (!end) throw new Error(`row ${rows.length + 1} is malformed`);
    row.push(quoted?.replaceAll('""', '"') ?? plain);
    if (end === ',') continue;
    if (row.length !== (rows[0] ?? row).length) throw new Error(`row ${rows.length + 1} has ${row.length} cells`);
    rows.push(row);
    row = [];
  }
  return rows;
}

/** The rows by column name, as a teacher's spreadsheet looks them up. Throws if it would misread a cell. */
export function openInSpreadsheet(file: string): Record<string, string>[] {
  if (!file.startsWith('\ufeff')) throw new Error('Excel reads a file without a byte order mark in a code page');
  const [header = [], ...rows] = readCsv(file);
  if (new Set(header).size < header.length) throw new Error('two columns have the same name');
  const formula = [header, ...rows].flat().find((cell) => /^\s*[=+@-]/.test(cell));
  if (formula) throw new Error(`${formula} is a formula`);
  return rows.map((row) => Object.fromEntries(header.map((name, at) => [name, row[at]!])));
}
