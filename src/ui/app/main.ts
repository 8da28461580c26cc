// Starts the cluster, mounts the UI and installs window.drydock. src/page.ts injects the dependencies, so that tests
// can replace them.
//
// Invariant: the shell (editor, files, layout) works before and without a cluster.

import { type Component, mount } from 'svelte';
import { messageOf } from '../../base/lib/errors.ts';
import { siteCourse } from '../../cluster/browser/site.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { enterSandbox, openStorage, unsaved } from '../../cluster/storage/index.ts';
import LoadFailureBanner from '../common/LoadFailureBanner.svelte';
import { guardReload, watchLoadFailures } from '../common/load-failures.ts';
import { readExamMode } from '../state/exam-mode.svelte.ts';
import App from './App.svelte';
import { openAutomation } from './automation.ts';
import '../design/base.css';
import type { LessonCatalog } from '../learn/session/catalog.ts';
import { enterLinkedLesson } from '../learn/session/linked-lesson.ts';
import { loadEditorFiles } from '../state/files/load-files.ts';
import type { KubectlModule } from '../state/kubectl.ts';
import { Layout } from '../state/layout.svelte.ts';
import { pause } from '../state/page-time.ts';
import { passReleaseGate } from './release-gate.ts';
import { prepareForTranslation } from './translation/prepare.ts';
import { Workspace } from './workspace.ts';

export interface PageOptions {
  /** The URL of the entry script, which identifies the release. */
  script: string;
  kubectl: () => Promise<KubectlModule>;
  /** Starts the cluster. `small` selects hollow nodes, for phones. `replace` is called on a tab takeover. */
  start: (options: { small: boolean; replace: (cluster: Cluster) => void }) => Promise<Cluster>;
  lessons: LessonCatalog;
}

/**
 * Delays the window's load event until the returned function is called: it waits for a frame whose document is open.
 */
function delayLoadEvent(): () => void {
  const frame = document.createElement('iframe');
  frame.hidden = true;
  document.body.append(frame);
  frame.contentDocument?.open();
  return () => {
    frame.contentDocument?.close();
    frame.remove();
  };
}

const slowStorageMs = 20_000;

/** Explains the wait on the loading screen, if that is still shown. Resolves if the user chooses not to wait. */
function offerToSkipFiles(target: Element): Promise<unknown> {
  return new Promise((onclick) => {
    const text = Object.assign(document.createElement('p'), {
      role: 'alert',
      textContent: 'Still loading your files: browser storage is slow to respond. Closing other Drydock tabs may help.',
    });
    const button = Object.assign(document.createElement('button'), {
      className: 'btn',
      textContent: 'Continue without my files',
      onclick,
    });
    target.querySelector(':scope > .boot')?.replaceChildren(text, button);
  });
}

/** Builds the page into #app. Resolves once the cluster has been started (or has failed to; the page then says why). */
export async function startPage({ script, kubectl, start, lessons }: PageOptions): Promise<void> {
  const target = document.getElementById('app') ?? document.body;
  const { hash } = location;
  watchLoadFailures();
  const guarded = prepareForTranslation();
  let allowLoadEvent = () => {};
  /** Shows a screen in place of the page. If this tab has an older release, the host may no longer have its file. */
  async function showScreen<Props extends Record<string, unknown>>(
    loading: Promise<{ default: Component<Props> }>,
    props: Props,
  ): Promise<void> {
    allowLoadEvent();
    const screen = await loading.catch(() => undefined);
    await guarded();
    new Layout().applyTheme();
    target.replaceChildren();
    if (screen) mount(screen.default, { target, props });
    else mount(LoadFailureBanner, { target });
  }
  const opened = openStorage({
    waitForOtherReleases: (sandboxIds) =>
      passReleaseGate(script, sandboxIds, () => void showScreen(import('./OtherReleaseOpen.svelte'), {})),
    askForLearner: () => new Promise((onchosen) => void showScreen(import('./WhoIsThere.svelte'), { onchosen })),
    waitForErasing: (erased) =>
      new Promise((onskip) => {
        void Promise.all([showScreen(import('./StillErasing.svelte'), { onskip }), erased]).then(() => onskip());
      }),
  }).catch((cause) => {
    throw new Error(`this browser's storage cannot be read: ${messageOf(cause)}`, { cause });
  });
  if (new URLSearchParams(location.search).has('board')) {
    // The board works without storage.
    await opened.catch(() => {});
    await guarded();
    new Layout().applyTheme();
    target.replaceChildren();
    mount(LoadFailureBanner, { target });
    const { showBoard } = await import('../learn/classroom/board.ts');
    showBoard(target, lessons);
    return;
  }
  // Scripts expect the synchronous drydock.files to work once the page has loaded, but IndexedDB is asynchronous.
  allowLoadEvent = delayLoadEvent();
  const skipped = pause(slowStorageMs).then(() => {
    allowLoadEvent();
    return offerToSkipFiles(target);
  });
  const sandboxChosen = opened.then(async () => {
    readExamMode();
    await enterLinkedLesson(lessons, skipped);
    enterSandbox();
  });
  const filesLoaded = loadEditorFiles(sandboxChosen, skipped);
  const mounted: Promise<Workspace> = filesLoaded.then(async (files) => {
    await guarded();
    const workspace = new Workspace({ kubectl, files });
    guardReload(() => files.flush().then(async () => !(await unsaved.flush()) || files.storageFailed));
    const restart = () => {
      workspace.connection.failure = '';
      return startCluster();
    };
    workspace.layout.applyTheme();
    target.replaceChildren();
    mount(App, { target, props: { workspace, lessons, restart } });
    if (!workspace.layout.window) {
      void import('../sandboxes/own-work.ts').then(({ protectOwnWork }) => protectOwnWork(workspace));
      void import('../state/files/dotfiles.ts').then(({ syncDotfiles }) => syncDotfiles(files));
    }
    return workspace;
  });
  openAutomation(mounted);
  void window.drydock.files.ready.finally(allowLoadEvent);

  async function startCluster(): Promise<void> {
    const adopt = async (cluster: Cluster) => (await mounted).adopt(cluster);
    try {
      await sandboxChosen;
      if (siteCourse) await (await import('./course-site.ts')).applyCourse(await mounted, hash);
      await adopt(await start({ small: matchMedia('(max-width: 820px)').matches, replace: adopt }));
    } catch (error) {
      (await mounted).connection.failure = messageOf(error);
    }
  }
  // The workers start while the files load, since each takes about a second.
  await startCluster();
}
