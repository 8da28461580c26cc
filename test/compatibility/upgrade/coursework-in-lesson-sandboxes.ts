// From 0.7, each lesson of a term has a sandbox, Reset keeps the earlier attempt, and ~/.bashrc belongs to the learner.

import {
  assignmentStep,
  beginHomework,
  type Coursework,
  checkPrograms,
  draftTitle,
  importLessons,
  passFirstStage,
  programs,
  submitProgram,
  writeProgram,
} from './coursework.ts';
import type { OldStorage } from './old-storage.ts';
import { clickAndLoad, createSandbox, expect, openLesson, setHash, shell, shows } from './tab.ts';
import { inventory } from './term.ts';
import { passFirstTask } from './work.ts';

const reconciliation = '#lesson/reconciliation/1';
const bashrc = 'export EDITION=paperback';

export const inLessonSandboxes = (storage: OldStorage, { asksWho = false } = {}): Coursework => ({
  async write(page, folder, finish) {
    await createSandbox(page, draftTitle);
    await shell(page, `echo '${bashrc}' >> ~/.bashrc`);
    await expect.poll(() => storage.bashrc(page)).toContain(bashrc);
    // Deleted here, so that after the upgrade the file can only come from the learner's stored copy.
    await shell(page, 'rm ~/.bashrc');
    await finish(draftTitle);

    await openLesson(page, reconciliation);
    await shows(page, /Scale worker to five/);
    await shell(page, 'kubectl create configmap first-attempt && echo first > attempt.txt');
    await passFirstTask(page);
    await setHash(page, '#lesson/reconciliation/too-many-replicas');
    await shows(page, /and observe the result/);
    await shell(page, 'kubectl run extra-worker --image=nginx --labels=app=worker');
    await shows(page, /observe the result. \(passed\)/);
    await clickAndLoad(page, 'Reset');
    await passFirstTask(page);
    await finish('Bundled lesson');

    await openLesson(page, assignmentStep);
    await writeProgram(page, programs.draft);
    await submitProgram(page, programs.solution, folder, asksWho);
    await passFirstStage(page);
    await finish('Assignment');

    await importLessons(page, folder);
    await clickAndLoad(page, 'Week 1 homework');
    await beginHomework(page);
    await finish('Imported lesson');
  },
  sandboxes: {
    [draftTitle]: {
      async check(page) {
        await openLesson(page, '#lesson/yaml-basics');
        await shell(page, 'tail -n 1 ~/.bashrc', `${bashrc}\n`);
      },
    },
    'Bundled lesson': {
      hash: reconciliation,
      async check(page) {
        await shows(page, /five ready replicas. \(passed\)/);
        await shows(page, /Last attempt: 2 of \d+ tasks/);
        await clickAndLoad(page, 'Bring it back');
        await setHash(page, reconciliation);
        await shows(page, /Last attempt: 1 of \d+ tasks/);
        await shell(
          page,
          'kubectl get configmap first-attempt -o name && cat attempt.txt',
          'configmap/first-attempt\nfirst\n',
        );
      },
    },
    Assignment: { hash: assignmentStep, check: checkPrograms },
    'Imported lesson': { hash: '#lesson/~homework', check: (page) => shows(page, /Create the first. \(passed\)/) },
  },
  lessonSandboxCount: 4,
  passCount: 2,
  lastTitle: draftTitle,
  // .bashrc reaches a sandbox when it is next opened.
  inventory: `{ ${inventory}; } | grep -vF ./.bashrc`,
});
