// Finds YAML that is valid but loses what the author wrote: text cut by a comment, and misspelt front matter keys.

import { type Document, isMap, isPair, isScalar, visit } from 'yaml';
import { lineAt } from '../../../base/lib/line-at.ts';
import { parseAllDocuments } from '../../../kubernetes/api/serializer/yaml-parser.ts';
import { repair } from '../front-matter.ts';
import { LessonWarning, textWarning } from '../lesson-warning.ts';
import { intendedName } from './typo.ts';

/** A comment after an ID, a path or a number is always meant as one. */
const textKeys = ['title', 'summary', 'description', 'part', 'goals', 'vary'];

const frontMatterKeys = `title summary minutes part after goals paths addons assignment editorAssistance waitForProxies
  cluster images domains vary revisit reserves linux`.split(/\s+/);

/** A comment after exactly one space. More spaces show that it is meant as a comment. */
const adjacentComment = /^(?<before>.*?\S) (?<comment>#.*)/;
const numberSign = /^#(?:\d| \d+(?:$|[:.]))/;
const hashtag = /^#[^\s#]/;
const restOfSentence = /^# \p{Ll}.*[.?]$/u;
const finishedSentence = /[.!?]$/;

/** "#1", "# 1" and the rest of a sentence belong to the text. "# autumn" is an ordinary comment. */
function continuesText(value: string, comment: string, isTitle: boolean): boolean {
  if (numberSign.test(comment)) return true;
  if (finishedSentence.test(value)) return false;
  return hashtag.test(comment) || (!isTitle && restOfSentence.test(comment));
}

/** Whether a line ends with an unquoted value, which may be empty or have started on an earlier line. */
function endsWithValue(line: string, value: string): boolean {
  if (!value) return line.endsWith(':') || line.endsWith('-');
  return line.endsWith(value) || value.endsWith(line.trim());
}

/** `document` was parsed from `parsed`, which is `written` with quotes added to some values. */
export function cutValues(file: string, written: string, parsed: string, document: Document): LessonWarning[] {
  const lines = written.split('\n');
  const found: LessonWarning[] = [];
  visit(document, {
    Scalar(role, node, path) {
      if (role === 'key' || node.type?.startsWith('BLOCK')) return;
      const enclosingKeys = path.filter(isPair).map((pair) => String(pair.key));
      const key = enclosingKeys.find((each) => textKeys.includes(each));
      if (!key) return;

      const line = lineAt(parsed, node.range?.[1] ?? 0);
      const text = lines[line - 1]?.trimEnd() ?? '';
      const { before = '', comment } = adjacentComment.exec(text)?.groups ?? {};
      const value = node.source ?? '';
      const isTitle = key === 'title' || key === 'part';
      if (!comment || !endsWithValue(before, value) || !continuesText(value, comment, isTitle)) return;

      const fix = JSON.stringify(`${value} ${comment}`.trim());
      const problem = `"#" starts a comment, so the value is "${value}": write ${fix}`;
      found.push(new LessonWarning(file, line, problem));
    },
  });
  return found;
}

/** `yaml` is valid front matter. Other unknown keys, such as `author`, are harmless. */
export function frontMatterNearMisses(yaml: string): LessonWarning[] {
  const parsed = parseAllDocuments(yaml)[0]?.errors.length ? repair(yaml) : yaml;
  const [document] = parseAllDocuments(parsed);
  if (!document || !isMap(document.contents)) return [];

  const warnings = cutValues('lesson.md', yaml, parsed, document);
  for (const { key } of document.contents.items) {
    const withoutSeparators = String(key).replace(/[-_ ]/g, '');
    const name = intendedName(withoutSeparators, frontMatterKeys);
    if (!name || document.has(name) || !isScalar(key)) continue;
    const line = lineAt(parsed, key.range?.[0] ?? 0);
    warnings.push(textWarning(line, `"${key}" is ignored: did you mean "${name}"?`));
  }
  return warnings;
}
