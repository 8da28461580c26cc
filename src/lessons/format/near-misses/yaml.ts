// Finds YAML that is valid but loses what the author wrote: text cut by a comment, and misspelt front matter keys.

import { type Document, isMap, isPair, isScalar, visit } from 'yaml';
import { parseAllDocuments } from '../../../api/serializer/yaml-parser.ts';
import { repair } from '../front-matter.ts';
import { LessonWarning, textWarning } from '../lesson-warning.ts';
import { intendedName } from './typo.ts';

/** A comment after an ID, a path or a number is always meant as one. */
const textKeys = ['title', 'summary', 'description', 'part', 'goals', 'vary'];

const frontMatterKeys = `title summary minutes part after goals paths addons assignment editorAssistance waitForProxies
  cluster images domains vary revisit reserves linux`.split(/\s+/);

const lineAt = (source: string, offset = 0) => source.slice(0, offset).split('\n').length;

/** "#1", "# 1" and the rest of a sentence belong to the text. "# autumn" is an ordinary comment. */
function continuesText(value: string, comment: string, isTitle: boolean): boolean {
  if (/^#(?:\d| \d+(?:$|[:.]))/.test(comment)) return true;
  return !/[.!?]$/.test(value) && (/^#[^\s#]/.test(comment) || (!isTitle && /^# \p{Ll}.*[.?]$/u.test(comment)));
}

/** `document` was parsed from `parsed`, which is `written` with quotes added to some values. */
export function cutValues(file: string, written: string, parsed: string, document: Document): LessonWarning[] {
  const lines = written.split('\n');
  const found: LessonWarning[] = [];
  visit(document, {
    Scalar(role, node, path) {
      if (role === 'key' || node.type?.startsWith('BLOCK')) return;
      const key = path.map((each) => (isPair(each) ? String(each.key) : '')).find((each) => textKeys.includes(each));
      if (!key) return;
      const line = lineAt(parsed, node.range?.[1]);
      // More space than one sets a comment apart.
      const [, before = '', comment] = /^(.*?\S) (#.*)/.exec(lines[line - 1]?.trimEnd() ?? '') ?? [];
      const value = node.source ?? '';
      const isCut = value ? before.endsWith(value) || value.endsWith(before.trim()) : /[:-]$/.test(before);
      if (!comment || !isCut || !continuesText(value, comment, key === 'title' || key === 'part')) return;
      const fix = JSON.stringify(`${value} ${comment}`.trim());
      const problem = `"#" starts a comment, so the value is "${value}": write ${fix}`;
      found.push(new LessonWarning('value-cut-by-comment', file, line, problem));
    },
  });
  return found;
}

/** `yaml` is valid front matter. Other unknown keys, such as `author`, are harmless. */
export function frontMatterNearMisses(yaml: string): LessonWarning[] {
  const parsed = parseAllDocuments(yaml)[0]?.errors.length ? repair(yaml) : yaml;
  const [document] = parseAllDocuments(parsed);
  if (!document || !isMap(document.contents)) return [];
  const misspelt = document.contents.items.flatMap(({ key }) => {
    const name = intendedName(String(key).replace(/[-_ ]/g, ''), frontMatterKeys);
    if (!name || document.has(name) || !isScalar(key)) return [];
    return textWarning('misspelt-key', lineAt(parsed, key.range?.[0]), `"${key}" is ignored: did you mean "${name}"?`);
  });
  return [...cutValues('lesson.md', yaml, parsed, document), ...misspelt];
}
