// Enumerates the commands in the diagnoses' source, and separates those that change the cluster from those that inspect
// it.

import { readdirSync, readFileSync } from 'node:fs';
import ts from 'typescript';

const inspections = [
  // The user makes the change.
  /^kubectl edit /,
  /^ssh \S+$/,
  /^kubectl (?:get|describe|logs|top|events|explain|api-resources|config view|auth (?:can-i|whoami)|rollout (?:status|history))\b(?!.*\| kubectl )/,
  /^kubectl (?:exec|debug) .* -- (?:cat|ls|netstat|nslookup) /,
  /^kubectl set env .* --list$/,
  /^ssh \S+ (?:ls|cat|journalctl|crictl (?:logs|ps)) /,
  /^docker images\b/,
  /^(?:helm|addons) (?:get|history|list|status)\b/,
];

/** A command that is not known to only inspect counts as fixing. */
export const isFixing = (command: string): boolean =>
  /^(?:kubectl|ssh|helm|docker|addons) \S/.test(command) && !inspections.some((each) => each.test(command));

export interface FixingCommand {
  /** Relative to `src/explain/`. */
  source: string;
  /** With … for each substitution. */
  text: string;
  pattern: RegExp;
}

export function fixingCommandsIn(source: string, program: string): FixingCommand[] {
  const found: FixingCommand[] = [];
  const visit = (node: ts.Node) => {
    const parts = ts.isTemplateExpression(node)
      ? [node.head.text, ...node.templateSpans.map(({ literal }) => literal.text)]
      : ts.isStringLiteralLike(node)
        ? [node.text]
        : [];
    const text = parts.join('…');
    if (isFixing(text)) {
      const escaped = parts.map((part) => part.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&'));
      found.push({ source, text, pattern: new RegExp(`^${escaped.join('.*')}$`) });
    }
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile(source, program, ts.ScriptTarget.Latest));
  return found;
}

export function fixingCommands(): FixingCommand[] {
  const folder = new URL('../', import.meta.url);
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((file) => file.replaceAll('\\', '/'))
    .filter((file) => /(?<!\.test)\.ts$/.test(file) && !file.startsWith('testing/'))
    .flatMap((file) => fixingCommandsIn(file, readFileSync(new URL(file, folder), 'utf8')));
}
