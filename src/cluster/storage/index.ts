// The page's interface to storage. With operations.ts, it is all that `ui` and `lessons` may import of this folder.
// Reading is synchronous. A write shows at once and is stored in the background: see `unsaved`.

// A sandbox's settings and files
export { openSandboxFiles, withSandboxFiles } from './files/files.ts';
export { unsavedEdits } from './files/unsaved-edits.ts';
// The learner
export { examResults } from './learner/exam-results.ts';
export { hasOtherLearners, isGuest } from './learner/identity.ts';
export { importedLessons } from './learner/imported-lessons.ts';
export { lessonProgress } from './learner/progress.ts';
export { exclusively, hasPrograms, unsaved } from './learner/records.ts';
export { learnerSettings } from './learner/settings.ts';
export { whatIfDiskOf } from './names.ts';
export { openStorage } from './open.ts';
// The learner's sandboxes
export {
  adoptAsOwn,
  currentSandbox,
  findSandbox,
  keepSandbox,
  listSandboxes,
  renameSandbox,
  updateSandbox,
  watchSandboxes,
} from './sandboxes/list.ts';
export {
  enterSandbox,
  hasShown,
  homeSandbox,
  lastOpenedSandbox,
  loadPage,
  missingSandbox,
  redirectTo,
  sandboxUrl,
  switchSandbox,
} from './sandboxes/navigation.ts';
export {
  configOf,
  onOtherTab,
  readStored,
  removeStored,
  storedKeys,
  writeStored,
} from './sandboxes/settings.ts';
export {
  getsLearnerProfile,
  isForeign,
  mayRunDotfiles,
  mayTakeFiles,
  needsHostApproval,
} from './sandboxes/trust.ts';
export { readLayout, writeLayout } from './site/first-paint.ts';
export { isPersisted, onPersisted, requestPersistence } from './site/persistent-storage.ts';
