// The shell (src/shell) behind a prompt, loaded on first use, and the node and directory that it is in.

import { currentSandbox } from '../../cluster/storage/index.ts';
import type { ShellIo } from '../../shell/command.ts';
import type { Features } from '../state/features.ts';
import type { ShellModule } from '../state/kubectl.ts';
import type { Prompt } from './line-editor.ts';
import { withRestartHint } from './restart-hint.ts';
import { grey } from './sessions.ts';
import { clearHistory, onHistoryCleared, typedAliases } from './shell-profile.ts';
import { withSpaceHint } from './space-hint.ts';

type Dependencies = Pick<Features, 'commands' | 'connection' | 'files'>;

const blue = (text: string) => `\x1b[38;5;75m${text}\x1b[0m`;

export class PromptShell {
  readonly #page: Dependencies;
  readonly #history: string[];
  readonly close: () => void;
  readonly #node: string | undefined;
  #loading: Promise<ShellModule> | undefined;
  #shell: ShellModule['shell'] | undefined;
  #location: { host: string | undefined; folder: string };

  /** With `node`, it stays logged in to that node. */
  constructor(page: Dependencies, history: string[], node?: string) {
    this.#page = page;
    this.#history = history;
    this.close = onHistoryCleared(() => history.splice(0));
    this.#node = node;
    this.#location = { host: node ?? currentSandbox.loginNode, folder: '~' };
  }

  /** The node that it is logged in to, if any. */
  get host(): string | undefined {
    return this.#location.host;
  }

  /** The working directory, which a command that is still running may have changed. */
  get folder(): string {
    return this.#shell?.folder ?? this.#location.folder;
  }

  prompt(): Prompt {
    const { host, folder } = this.#location;
    if (host) return { text: `${blue(`root@${host}`)}:${folder}# `, width: `root@${host}:${folder}# `.length };
    return folder === '~'
      ? { text: `${blue('$')} `, width: 2 }
      : { text: `${grey(folder)} ${blue('$')} `, width: folder.length + 3 };
  }

  io() {
    return { ...this.#page.commands.terminalIo(), ...(this.#node && { loginNode: this.#node }) };
  }

  load(): Promise<ShellModule> {
    const history = {
      entries: this.#history,
      clear: () => {
        this.#history.length = 0;
        clearHistory();
      },
    };
    this.#loading ??= this.#page.commands.loadKubectl().then((kubectl) => kubectl.openShell(history));
    return this.#loading;
  }

  /** Resolves with the exit code. */
  async run(text: string, io: ShellIo, hangup?: AbortSignal): Promise<number> {
    const { shell } = await this.load();
    this.#shell = shell;
    const code = await withSpaceHint(this.#page.files.tree, io, () =>
      withRestartHint(io, () => shell.run(text, { ...io, hangup, readsBashrc: true, typedAliases })),
    );
    this.#location = { host: shell.host ?? this.#node, folder: shell.folder };
    return code;
  }

  async complete(line: string) {
    if (!this.#page.connection.cluster) return { start: line.length, candidates: [], space: true };
    return (await this.load()).shell.complete(line, this.io());
  }
}
