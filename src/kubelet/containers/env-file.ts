// Parses env files that an earlier container wrote to an emptyDir (fileKeyRef). Upstream: pkg/kubelet/util/env.
// The format is VAR='value'. Values are literal and may span lines. Blank lines and # comments are skipped.

/** The variable's value, or undefined if it is absent. Throws on a malformed line before it. */
export function envFileValue(text: string, key: string): string | undefined {
  const lines = text.split(/\r?\n/);
  for (let at = 0; at < lines.length; at++) {
    const line = (lines[at] ?? '').trim();
    if (line === '' || line.startsWith('#')) continue;
    const number = at + 1;
    const refuse = (why: string) => new Error(`invalid environment variable format at line ${number}: ${why}`);
    const [, name, first] = /^([^=\s]+)\s*=\s*(.*)$/.exec((lines[at] ?? '').trimStart()) ?? [];
    if (name === undefined || first === undefined) throw refuse("it is not of the form VAR='value'");
    if (!first.startsWith("'")) throw refuse('value must be enclosed in single quotes');
    let value = first.slice(1);
    while (!value.includes("'")) {
      if (++at >= lines.length) throw refuse('unclosed single quote');
      value += `\n${lines[at]}`;
    }
    const end = value.indexOf("'");
    if (!/^\s*(#.*)?$/.test(value.slice(end + 1))) throw refuse('unexpected content after closing quote');
    if (name === key) return value.slice(0, end);
  }
  return undefined;
}
