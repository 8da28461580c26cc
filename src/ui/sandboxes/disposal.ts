import { replaySlot, type Sandbox } from '../../cluster/sandbox/kinds.ts';
import { isPractice, parsePaperId } from '../../lessons/exams/paper-id.ts';

/** When a disposable sandbox is replaced. */
export function disposalOf({ owner = '', slot }: Sandbox): string {
  if (slot === replaySlot) return 'your next replay deletes it, unless you edit it';
  const paper = parsePaperId(owner);
  return paper && isPractice(paper)
    ? 'your next practice task deletes it'
    : 'it is replaced if its set-up has to restart';
}
