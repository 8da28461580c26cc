// The operations on learners, sandboxes, files and backups, which the page loads on demand. Those on a sandbox also work
// while it is not running.

export { createBackup } from './backup/create.ts';
export { type Backup, openBackup, type SavedSandbox } from './backup/file.ts';
export { originOfBackup } from './backup/origin.ts';
export { type Restored, restoreBackup } from './backup/restore.ts';
export { backupOfEntries } from './etcd/backup-of-entries.ts';
export { learnerId, selectLearner } from './learner/identity.ts';
export type { LearnerData } from './learner/learner-data.ts';
export { addGuest, addLearner, eraseLearner, type Learner, listLearners } from './learner/learners.ts';
export { collectPrograms, updateProgram, watchPrograms } from './learner/programs.ts';
export { exportSandbox, flushRunning } from './sandbox-file/export.ts';
export { addFileData, countNew, learnerDataOf } from './sandbox-file/file-data.ts';
export { addSandbox, createSandbox, duplicateSandbox, importSandbox, writeContent } from './sandbox-file/import.ts';
export { openSandboxFile } from './sandbox-file/open-file.ts';
export { listStoredData, packSharedCopy, type StoredData } from './sandbox-file/shared-data.ts';
export { deleteSandbox } from './sandboxes/delete.ts';
export { asSettings } from './sandboxes/settings.ts';
export { NoSpaceError, sizeOfSandbox } from './sandboxes/space.ts';
export {
  acknowledgeEarlierWork,
  hasEarlierWork,
  isUnconverted,
  otherSiteKeys,
  selectSite,
  siteTitle,
} from './site/other-sites.ts';
