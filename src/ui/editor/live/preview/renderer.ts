// Renders in a worker, which can be terminated when a template or a regular expression runs away.

import * as Comlink from 'comlink';
import { filesUnder } from '../../../../base/files/files-under.ts';
import type { ShellFiles } from '../../../../base/files/shell-files.ts';
import { later } from '../../../state/page-time.ts';
import type { Rendering, Sources } from './render.ts';
import type { RenderApi } from './render.worker.ts';
import type { Target } from './target.ts';

const timeoutSeconds = 10;

export class Renderer {
  #worker: { thread: Worker; api: Comlink.Remote<RenderApi> } | undefined;
  /** Set while the worker renders. */
  #cancelTimeout: (() => void) | undefined;
  #latest: object | undefined;

  /** Supersedes the previous request, whose `done` is then never called. */
  async render(target: Target, namespace: string, files: ShellFiles, done: (result: Rendering) => void): Promise<void> {
    if (this.#cancelTimeout) this.stop();
    const request = {};
    this.#latest = request;
    const fail = (error: string) => {
      this.stop();
      done({ output: '', error });
    };
    if (!this.#worker) {
      const thread = new Worker(new URL('./render.worker.ts', import.meta.url), { type: 'module', name: 'preview' });
      this.#worker = { thread, api: Comlink.wrap(thread) };
    }
    const { thread, api } = this.#worker;
    thread.onerror = () => fail('The preview could not be loaded. You may be offline.');
    await api.ready();
    if (this.#latest !== request) return;
    this.#cancelTimeout = later(timeoutSeconds * 1000, () =>
      fail(`Rendering was stopped after ${timeoutSeconds} seconds. Is there an endless loop?`),
    );
    const sources: Sources = { read: files.read, list: files.list, filesUnder: (path) => filesUnder(files, path) };
    const result = await api.render(target, namespace, Comlink.proxy(sources));
    if (this.#latest !== request) return;
    this.#cancelTimeout();
    this.#cancelTimeout = undefined;
    done(result);
  }

  stop(): void {
    this.#cancelTimeout?.();
    this.#worker?.thread.terminate();
    this.#worker = undefined;
    this.#cancelTimeout = undefined;
    this.#latest = undefined;
  }
}
