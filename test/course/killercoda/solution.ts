// Finds what a learner would paste from the text of a step.

import type { Step } from '../../../src/lessons/format/format.ts';
import { type Code, codeOf, isShell, textOf } from '../../../src/lessons/killercoda/text.ts';

/** The manifest that belongs in the editor is applied instead. */
const opensEditor = ({ text }: Code) => /^(.*&& *)?(vim?|nano) +\S+$/.test(text.trim());

const runButtons = (text: string) =>
  codeOf(text).flatMap((code) => (code.executes && !opensEditor(code) ? code.text : []));

/** For a step that is not verified. */
export const commandsOf = (step: Step): string[] => runButtons(textOf(step));

/** The Run buttons above the folded text, then the shell blocks and manifests from the solution on. */
export function solutionOf(step: Step): string[] {
  const text = textOf(step);
  const folded = Math.max(0, text.indexOf('<details'));
  const start = Math.max(folded, text.search(/<details[^<]*<summary>[^\n]*(solution|answer)/i));
  const solution = codeOf(text.slice(start)).flatMap((code) => {
    const isManifest = /^(\s|#.*\n|---)*apiVersion:/.test(code.text);
    if (isManifest) return [`kubectl apply -f - <<'END_OF_MANIFEST'\n${code.text}\nEND_OF_MANIFEST`];
    return (isShell(code) || /^(cat|kubectl) /m.test(code.text)) && !opensEditor(code) ? [code.text] : [];
  });
  return [...runButtons(text.slice(0, folded)), ...solution];
}
