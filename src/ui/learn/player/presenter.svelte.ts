// Presenter mode: large text on the page, and speaker notes in a separate window.
//
// Closing that window ends the mode. If the browser blocks it, the notes are shown in the page. The mode and the
// window outlast the reload that leads to another lesson's sandbox.

import { mount, unmount } from 'svelte';
import { attempt } from '../../../base/lib/errors.ts';
import type { LessonSession } from '../session/session.svelte.ts';
import Notes from './PresenterNotes.svelte';

/** The sessionStorage key that carries presenter mode from one page of this tab to the next. */
const presentingKey = 'drydock-presenting';

export class Presenter {
  on = $state(false);
  /** The notes window was blocked. */
  notesHere = $state(false);
  #end: (() => void) | undefined;

  /** Starts again if this tab was presenting in the previous lesson. */
  resume(session: LessonSession): void {
    if (!attempt(() => sessionStorage.getItem(presentingKey))) return;
    sessionStorage.removeItem(presentingKey);
    this.start(session);
  }

  start(session: LessonSession): void {
    this.on = true;
    const remember = () => {
      if (session.sandbox.isSwitching) attempt(() => sessionStorage.setItem(presentingKey, 'true'));
    };
    addEventListener('pagehide', remember);
    const endInPage = () => {
      removeEventListener('pagehide', remember);
      session.revealed = false;
    };
    this.#end = endInPage;
    const popup = window.open('', 'drydock-notes', 'popup,width=480,height=640');
    this.notesHere = !popup;
    if (!popup) return;
    popup.document.title = 'Notes';
    const { theme } = document.documentElement.dataset;
    if (theme) popup.document.documentElement.dataset['theme'] = theme;
    popup.document.head.replaceChildren();
    popup.document.body.replaceChildren();
    const notes = mount(Notes, { target: popup.document.body, props: { session } });
    // mounting has added the component's styles to this document
    for (const each of document.querySelectorAll<HTMLElement>('link[rel="stylesheet"], style')) {
      const copy = popup.document.importNode(each, true);
      // about:blank has no base URL for relative links
      if (each instanceof HTMLLinkElement) copy.setAttribute('href', each.href);
      popup.document.head.append(copy);
    }
    const close = () => {
      if (!session.sandbox.isSwitching) popup.close();
    };
    const stop = () => this.stop();
    addEventListener('pagehide', close);
    popup.addEventListener('pagehide', stop);
    this.#end = () => {
      removeEventListener('pagehide', close);
      popup.removeEventListener('pagehide', stop);
      endInPage();
      void unmount(notes);
      popup.close();
    };
  }

  stop(): void {
    const end = this.#end;
    this.#end = undefined;
    this.on = false;
    this.notesHere = false;
    end?.();
  }
}
