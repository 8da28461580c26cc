import { replaySlot } from '../../cluster/storage/sandboxes/kinds.ts';
import type { Sandbox } from '../../cluster/storage/sandboxes/list.ts';
import { isPractice, parsePaperId } from '../../lessons/exams/paper-id.ts';

/** When a disposable sandbox is replaced. */
export function disposalOf({ owner = '', slot }: Sandbox): string {
  if (slot === replaySlot) return 'your next replay deletes it, unless you edit it';
  const paper = parsePaperId(owner);
  return paper && isPractice(paper)
    ? 'your next practice task deletes it'
    : 'it is replaced if its set-up has to restart';
}
