// Finds code blocks with a mistyped fence or language, which lose their formatting or their run buttons.

import { type LessonWarning, type Rule, textWarning } from '../lesson-warning.ts';
import type { SourceLine } from '../source-lines.ts';
import { intendedName } from './typo.ts';

/** One typo away from "sh" or "node" are other languages and words, such as "ssh" and "none". */
const runnableLanguage = (written: string) =>
  ['sh', 'node'].find((each) => each === written.toLowerCase()) ?? intendedName(written, ['bash', 'shell', 'console']);

export function* fenceNearMisses(lines: readonly SourceLine[]): Generator<LessonWarning> {
  let opening = '';
  let inMistyped = false;
  for (const { text, literal, number } of lines) {
    const warning = (rule: Rule, problem: string) => textWarning(rule, number, problem);
    const [, fence, language = ''] = (literal === 'code' && /^\s*(`{3,}|~{3,})\s*(\S*)/.exec(text)) || [];
    if (!literal && text.trim()) opening = '';
    if (fence && opening) {
      if (fence.startsWith(opening) && !language) opening = '';
    } else if (fence) {
      opening = fence;
      const meant = runnableLanguage(language);
      if (meant && meant !== language)
        yield warning('mistyped-language', `"${language}" gets no run buttons: write ${fence}${meant}`);
    } else if (!literal && /^ {0,3}(?:``|~~|['´‘’｀]{3})\w*\s*$/.test(text)) {
      inMistyped = !inMistyped;
      if (inMistyped)
        yield warning('mistyped-fence', 'this is not a code fence: start and end the block with three backticks (```)');
    }
  }
}
