// Finds code blocks with a mistyped fence or language, which lose their formatting or their run buttons.

import { type LessonWarning, textWarning } from '../lesson-warning.ts';
import type { SourceLine } from '../source-lines.ts';
import { intendedName } from './typo.ts';

const fenceLine = /^\s*(?<fence>`{3,}|~{3,})\s*(?<language>\S*)/;
/** Only two backticks or tildes, or three characters that resemble backticks. */
const mistypedFence = /^ {0,3}(?:``|~~|['´‘’｀]{3})\w*\s*$/;

function runnableLanguage(written: string): string | undefined {
  const lowercase = written.toLowerCase();
  // These allow no typo, because other languages and words are that close, such as "ssh" and "none".
  if (lowercase === 'sh' || lowercase === 'node') return lowercase;
  return intendedName(written, ['bash', 'shell', 'console']);
}

export function* fenceNearMisses(lines: readonly SourceLine[]): Generator<LessonWarning> {
  let openFence: string | undefined;
  let inMistypedBlock = false;
  for (const { text, literal, number } of lines) {
    const warning = (problem: string) => textWarning(number, problem);
    if (!literal) {
      if (text.trim()) openFence = undefined;
      if (!mistypedFence.test(text)) continue;
      inMistypedBlock = !inMistypedBlock;
      if (inMistypedBlock) {
        yield warning('this is not a code fence: start and end the block with three backticks (```)');
      }
    }
    if (literal !== 'code') continue;

    const { fence, language = '' } = fenceLine.exec(text)?.groups ?? {};
    if (!fence) continue;
    if (openFence) {
      const closesBlock = fence.startsWith(openFence) && !language;
      if (closesBlock) openFence = undefined;
      continue;
    }

    openFence = fence;
    const meant = runnableLanguage(language);
    if (meant && meant !== language) {
      yield warning(`"${language}" gets no run buttons: write ${fence}${meant}`);
    }
  }
}
