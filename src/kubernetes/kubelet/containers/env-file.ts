// Parses env files that an earlier container wrote to an emptyDir (fileKeyRef). Upstream: pkg/kubelet/util/env.
// The format is VAR='value'. Values are literal and may span lines. Blank lines and # comments are skipped.

const assignment = /^(?<name>[^=\s]+)\s*=\s*(?<rest>.*)$/;
const blankOrComment = /^\s*(#.*)?$/;

/** The variable's value, or undefined if it is absent. Throws on a malformed line before it. */
export function envFileValue(text: string, key: string): string | undefined {
  const lines = text.split(/\r?\n/);
  for (let at = 0; at < lines.length; at++) {
    const line = (lines[at] ?? '').trim();
    if (line === '' || line.startsWith('#')) continue;
    const lineNumber = at + 1;
    const refuse = (why: string) => new Error(`invalid environment variable format at line ${lineNumber}: ${why}`);
    const { name, rest } = assignment.exec((lines[at] ?? '').trimStart())?.groups ?? {};
    if (name === undefined || rest === undefined) throw refuse("it is not of the form VAR='value'");
    if (!rest.startsWith("'")) throw refuse('value must be enclosed in single quotes');
    let value = rest.slice(1);
    while (!value.includes("'")) {
      if (++at >= lines.length) throw refuse('unclosed single quote');
      value += `\n${lines[at]}`;
    }
    const end = value.indexOf("'");
    if (!blankOrComment.test(value.slice(end + 1))) throw refuse('unexpected content after closing quote');
    if (name === key) return value.slice(0, end);
  }
  return undefined;
}
