// Opens a sandbox file for a script, which decides by options what the page would ask the learner.

import type { OpenOptions } from '../../cluster.ts';
import type { Sandbox } from '../../sandbox/kinds.ts';
import { unpackSandbox } from '../../sandbox/sandbox-file.ts';
import { addFileData, learnerDataOf } from './file-data.ts';
import { importSandbox } from './import.ts';

/** Stores the file as a new sandbox, and adds the learner's data in it unless `progress` is false. */
export async function openSandboxFile(file: Blob, { progress = true, ...options }: OpenOptions): Promise<Sandbox> {
  const content = await unpackSandbox(file);
  const { lessons, settings, importedLessons } = learnerDataOf('kept' in content ? content.kept : {});
  const title = file instanceof File ? file.name.replace(/\.\w+$/, '') : 'Opened sandbox';
  const sandbox = await importSandbox(file, { ...options, title, isOthersWork: !progress });
  if (progress) await addFileData({ lessons, settings, importedLessons }, sandbox.id);
  return sandbox;
}
