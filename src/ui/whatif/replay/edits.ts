// Recognizes the learner's edits in a replay. Each one makes the sandbox permanent, so a doubtful case counts as one.

import type { FileTree } from '../../../base/files/file-tree.ts';
import type { UnplacedEvent } from '../../../base/trace/event.ts';
import { installerUser, policyUser } from '../../../cluster/config/plan.ts';
import type { Sandbox } from '../../../cluster/sandbox/kinds.ts';
import { unsavedEdits } from '../../../cluster/storage/index.ts';
import { isSynchronizedDotfile } from '../../state/files/dotfiles.ts';

const builtInUser = /^system:(apiserver$|kube-|node:|serviceaccount:kube-system:)/;

const isComponent = (user = '') => builtInUser.test(user) || user === installerUser || user === policyUser;

/** With `kubectl --as` or a token, the learner can be any user, so this recognizes the components instead. */
export const isObjectEdit = ({ gate, detail }: UnplacedEvent): boolean =>
  gate === 'committed' && !isComponent(detail.user);

/** The same for a write that waits at its gate. */
export const isPendingEdit = ({ gate, detail }: UnplacedEvent): boolean =>
  gate === 'write' && !isComponent(detail.user);

/** For a path that has changed. The page itself copies dotfiles from the learner's other sandboxes. */
export const isFileEdit = (tree: FileTree, path: string): boolean => !isSynchronizedDotfile(tree, path);

/** For a replay that no tab has open. A release without replays may have opened it, and left its mark as it was. */
export function hasEditedFiles(tree: FileTree, { id, created }: Sandbox): boolean {
  if (unsavedEdits.list(id).length > 0) return true;
  return tree.walk('/').some(([path, { type, mtime }]) => type === 'file' && mtime > created && isFileEdit(tree, path));
}
