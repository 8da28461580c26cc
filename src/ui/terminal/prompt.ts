// The terminal's prompt: a line editor in front of the shell. Keys go to the running command, or else to the editor.

import { onAbort } from '../../base/lib/async/on-abort.ts';
import { approvalWaitMessage } from '../../base/lib/http/restricted-egress.ts';
import { currentSandbox } from '../../cluster/storage/index.ts';
import type { KubectlIo } from '../../tools/kubectl/io.ts';
import { examMode } from '../state/exam-mode.svelte.ts';
import type { Features } from '../state/features.ts';
import { Command, type Screen } from './command.ts';
import { CommandReader } from './command-reader.ts';
import { HandoutQueue, requestsTty } from './handout-queue.ts';
import { LineEditor } from './line-editor.ts';
import { notifyOfPause } from './pause-notice.ts';
import { portabilityHints } from './portability-hints.ts';
import { PromptScreen } from './prompt-screen.ts';
import { PromptShell } from './prompt-shell.ts';
import { grey, type Session, type TerminalScript } from './sessions.ts';
import { loadHistory, recordCommand } from './shell-profile.ts';
import { TypedHosts } from './typed-hosts.ts';

type Dependencies = Pick<
  Features,
  'commands' | 'connection' | 'diagnostics' | 'editorState' | 'files' | 'layout' | 'lists' | 'stepping'
>;

/** Clears the screen and the scrollback. */
const clearScreen = '\x1b[H\x1b[2J\x1b[3J';

function greeting(page: Dependencies, node: string | undefined): string {
  if (node) return `A root shell on ${node}, as after: ssh ${node}`;
  return `A shell with kubectl for ${page.layout.window ? 'this real cluster' : 'this cluster'}. Type help, or press Tab to complete.`;
}

/** With `node`, the whole terminal is a session on that node. */
export function kubectlSession(page: Dependencies, screen: Screen, node?: string): Session {
  const history = loadHistory();
  const shell = new PromptShell(page, history, node);
  const reader = new CommandReader();
  const output = new PromptScreen(screen, () => editor.redraw());
  const editor: LineEditor = new LineEditor(
    {
      write: (text) => screen.write(text),
      columns: () => screen.columns(),
      run: (line, paste) => enter(line, paste).finally(typeNextHandoutLine),
      giveUp: () => reader.discard(),
      clear: () => screen.write(clearScreen),
      complete: (line) => shell.complete(line),
      endOfInput: () => shell.host && editor.input('exit\r'),
    },
    () => shell.prompt(),
    history,
  );
  const handout = new HandoutQueue();
  const typedHosts = new TypedHosts();
  let running: Command | undefined;
  /** Whether the running command is expected to open an interactive session, and has not yet. */
  let awaitsSession = false;
  /** The script whose line has been typed, but has not started yet. */
  let queued: TerminalScript | undefined;

  // These hints wait for the prompt, because a running program may own the screen.
  const takePortabilityHints = portabilityHints(page.lists.events);
  const takeHints = () => (examMode.on ? '' : takePortabilityHints());
  const unsubscribe = page.lists.events.subscribe(() => {
    const hints = running ? '' : takeHints();
    if (hints) output.write(hints);
  });

  async function enter(line: string, paste: number): Promise<'more' | undefined> {
    if (reader.ignores(line, paste)) return undefined;
    const loaded = await shell.load();
    const text = reader.read(line, paste, loaded);
    if (text === undefined) return reader.isIncomplete ? 'more' : undefined;
    recordCommand(text.trim());
    const hasRun = await runInForeground(text, paste > 0);
    // A paste ends like a script when the shell exits. "exit" alone was meant for a shell in a container.
    if (hasRun && loaded.shell.left && text.trim() !== 'exit') reader.skipRestOf(paste);
    return undefined;
  }

  /** Lines that were typed ahead go first. */
  function typeNextHandoutLine(): void {
    const typeahead = editor.takeTypeahead();
    editor.input(typeahead.includes('\r') ? typeahead : typeahead + handout.takeLine());
  }

  /** False if there is no cluster to run it on. */
  async function runInForeground(text: string, isPasted: boolean): Promise<boolean> {
    const command = new Command(output, (call) => page.diagnostics.call(call));
    running = command;
    awaitsSession = requestsTty(text);
    command.onRaw = () => {
      awaitsSession = false;
      command.input(handout.takeAll());
    };
    output.switchToCommand();
    const script = queued?.line === text ? queued : undefined;
    if (script) {
      queued = undefined;
      onAbort(script.hangup, () => command.stop());
    }
    const stopPauseNotice = notifyOfPause(command, () => page.stepping.conductor);
    try {
      if (!page.connection.cluster && page.connection.isDetached)
        screen.write(`${grey('Waiting for a connection to the cluster. Press Ctrl+C to cancel.')}\r\n`);
      if (!page.connection.cluster) await page.commands.waitForCluster(command.signal);
      if (!page.connection.cluster) {
        if (!command.signal.aborted) screen.write('The cluster is not running.\r\n');
        return false;
      }
      const code = await command.run((source: string, io) => shell.run(source, io, script?.hangup), text, {
        ...shell.io(),
        ...page.commands.internet({
          typedHosts: typedHosts.in(text),
          onWait: (host) => output.write(`${grey(approvalWaitMessage(host))}\r\n`),
        }),
        ...(!script && page.layout.shows('editor') && { edit: editFor(command, isPasted) }),
      });
      if (code !== 0 && handout.discardAfterFailureOf(text))
        output.write(`${grey("The handout's next commands were not run, because this one failed.")}\r\n`);
      return true;
    } finally {
      stopPauseNotice();
      running = undefined;
      awaitsSession = false;
      if (command.signal.aborted) handout.takeAll();
      script?.onEnd();
      output.switchToPrompt(takeHints());
      // Input that the command did not read goes to the next prompt.
      editor.input(command.unread());
    }
  }

  /** How `command` opens a text in the page's editor. */
  function editFor(command: Command, isPasted: boolean): KubectlIo['edit'] {
    const terminal = {
      command,
      note: (note: string) => output.write(`\r\x1b[K${grey(note)}\r\n`),
      // The other lines of a paste are commands.
      takeTypeahead: () => (isPasted ? '' : editor.takeTypeahead()),
    };
    return async (...request) => (await import('./edit.ts')).editFromTerminal(page, terminal, ...request);
  }

  output.switchToPrompt(`${grey(greeting(page, node))}\r\n`);
  editor.start();
  return {
    input: (data) => (running ?? editor).input(data),
    noteTyped: (data) => typedHosts.note(editor.line, data),
    resize: (columns, rows) => running?.resize(columns, rows),
    close: () => {
      unsubscribe();
      shell.close();
      running?.stop();
    },
    busy: () => running !== undefined || reader.isIncomplete,
    isInteractive: () => running?.isRaw || awaitsSession || handout.requestsTty,
    enqueue(keys) {
      handout.add(keys);
      if (running?.isRaw) running.input(handout.takeAll());
      else if (!editor.busy) editor.input(handout.takeLine());
    },
    folder: () => (shell.host === currentSandbox.loginNode ? shell.folder : undefined),
    runScript(script) {
      if (running || queued || reader.isIncomplete || shell.host !== currentSandbox.loginNode) return false;
      queued = script;
      // Ctrl-E and Ctrl-U clear a half-typed line, which is restored at the next prompt.
      editor.input(`\x05\x15${script.line}\r${editor.busy ? '' : editor.line}`);
      return true;
    },
  };
}
