// Places findings in the text, with the quick fixes of kubectl's advice.

import { isMap } from 'yaml';
import { parseAllDocuments } from '../../../kubernetes/api/serializer/yaml-parser.ts';
import { goYamlOptions } from '../../../kubernetes/api/serializer/yaml-text.ts';
import type { Finding as Advice, Edit } from '../../kubectl/advice/finding.ts';
import { type Place, placeOf } from '../../kubectl/advice/locate.ts';
import { ruleFindings } from '../../kubectl/advice/rules.ts';
import type { Diagnostic } from '../diagnostic.ts';
import type { Manifest } from '../manifest.ts';
import type { Finding } from './finding.ts';

/** The rule of kubectl's advice that can fix a finding. */
function ruleFor({ path, field, message }: Finding): Advice['rule'] {
  if (field === 'metadata.name') return 'name';
  if (field?.endsWith('.restartPolicy')) return 'restart-policy';
  if (message.includes('`selector` does not match')) return path[1] === 'template' ? 'selector-mismatch' : undefined;
  return field === 'spec.selector' ? 'missing-selector' : undefined;
}

function adviceFix(finding: Finding, manifest: Manifest, lines: readonly string[]): Diagnostic['fix'] {
  const rule = ruleFor(finding);
  if (!rule) return undefined;
  const text = `${lines.slice(manifest.line - 1, manifest.endLine).join('\n')}\n`;
  const contents = parseAllDocuments(text, goYamlOptions)[0]?.contents;
  if (!isMap(contents)) return undefined;
  const advice = ruleFindings(text, contents, manifest.object.kind).find((each) => each.rule === rule);
  const { label, edits } = advice ?? {};
  if (!label || !edits) return undefined;
  return { label, edits: edits.map((edit) => placeEdit(edit, text, manifest.line - 1)) };
}

/** Converts offsets in a document to a place in its file, which has `above` lines before it. */
export function placeEdit({ start, end, text }: Edit, document: string, above: number): Place & { text: string } {
  const from = placeOf(document, start, start);
  const to = placeOf(document, end, end);
  return { line: above + from.line, column: from.column, endLine: above + to.line, endColumn: to.column, text };
}

/** `lines` are those of the whole file. */
export function diagnosticOf(finding: Finding, manifest: Manifest, lines: readonly string[]): Diagnostic {
  const { path, severity, message, replacement } = finding;
  let fix = adviceFix(finding, manifest, lines);
  if (replacement) {
    const value = manifest.locate(path, 'value');
    const isQuoted = lines[value.line - 1]?.[value.column - 1] === '"';
    fix = { label: `Write ${replacement}`, edits: [{ ...value, text: isQuoted ? `"${replacement}"` : replacement }] };
  }
  return { ...manifest.locate(path), severity, message, fix };
}
