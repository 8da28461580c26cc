// Operations on sandboxes, loaded on demand. All of them also work on a sandbox that is not running.

export { deleteSandbox } from './delete.ts';
export { exportSandbox, flushRunning } from './export.ts';
export { createSandbox, duplicateSandbox, importSandbox } from './import.ts';
export { migrateSetAside } from './migrate.ts';
export { NoSpaceError, sizeOfSandbox } from './space.ts';
