// Terminal sessions for shells in containers. The prompt for kubectl and nodes is in prompt.ts.

import { messageOf } from '../../base/lib/errors.ts';
import type { Features } from '../state/features.ts';
import { Command, type Screen } from './command.ts';
import { notifyOfPause } from './pause-notice.ts';

/** A command line that the page runs at the user's prompt. */
export interface TerminalScript {
  line: string;
  /** Ends it and the jobs that it started. */
  hangup: AbortSignal;
  onEnd(): void;
}

export interface Session {
  input(data: string): void;
  /** Called before `input` with keys that come from the user, and not from the page. */
  noteTyped?(data: string): void;
  resize(columns: number, rows: number): void;
  close(): void;
  /** Whether a running command would consume input. */
  busy?(): boolean;
  /** Whether the foreground command has an interactive session, or is about to open one. */
  isInteractive(): boolean;
  /** Types a handout's keys into the interactive session, or else a line at each prompt. */
  enqueue(keys: string): void;
  /** The working directory, unless the prompt is logged in to another node. */
  folder?(): string | undefined;
  /** False if the prompt is busy or logged in to another node. */
  runScript?(script: TerminalScript): boolean;
}

export const grey = (text: string) => `\x1b[38;5;246m${text}\x1b[0m`;

/** A shell in a container, by `kubectl exec -it`. */
export function execSession(
  page: Pick<Features, 'commands' | 'diagnostics' | 'stepping'>,
  screen: Screen,
  namespace: string,
  pod: string,
): Session {
  let running: Command | undefined;
  async function open(): Promise<void> {
    running = new Command(screen, (call) => page.diagnostics.call(call));
    const current = running;
    const stopPauseNotice = notifyOfPause(current, () => page.stepping.conductor);
    try {
      screen.write(`${grey(`kubectl exec -it -n ${namespace} ${pod} -- sh`)}\r\n`);
      const code = await current.run(
        (await page.commands.loadKubectl()).runKubectl,
        ['exec', '-it', '-n', namespace, pod, '--', 'sh'],
        page.commands.kubectlIo(),
      );
      screen.write(`\r\n${grey(`[exited with code ${code}; press Enter to reconnect]`)}\r\n`);
    } catch (error) {
      screen.write(`${messageOf(error)}\r\n`);
    } finally {
      stopPauseNotice();
      running = undefined;
    }
  }
  void open();
  return {
    input: (data) => {
      if (running) running.input(data);
      else if (data === '\r') void open();
    },
    resize: (columns, rows) => running?.resize(columns, rows),
    close: () => running?.stop(),
    isInteractive: () => running !== undefined,
    enqueue: (keys) => running?.input(keys),
  };
}
