// The prompt in front of a fake shell, which records what it runs.

import { expect, test, vi } from 'vitest';
import { FileTree } from '../../base/files/file-tree.ts';
import { onAbort } from '../../base/lib/async/on-abort.ts';
import { isIncomplete, withoutPrompt } from '../../base/lib/shell-parser.ts';
import { Conductor } from '../../base/trace/conductor.ts';
import type { ShellIo } from '../../shell/command.ts';
import type { Features } from '../state/features.ts';
import { kubectlSession } from './prompt.ts';

function openPrompt({ node, cluster = true }: { node?: string; cluster?: boolean } = {}) {
  const ran: string[] = [];
  let lastIo: ShellIo;
  let exit: (code: number) => void;
  const shell = {
    folder: '~',
    host: undefined as string | undefined,
    left: false,
    async run(text: string, io: ShellIo) {
      ran.push(text);
      lastIo = io;
      const [name, operand = ''] = text.split(' ');
      shell.left = name === 'exit';
      if (name === 'cd') shell.folder = operand;
      if (name === 'ssh') shell.host = operand;
      if (name === 'exit') shell.host = undefined;
      if (name === 'printf') io.stdout(operand);
      if (name === 'sleep') await new Promise<void>((resolve) => onAbort(io.signal as AbortSignal, resolve));
      if (name === 'docker') return await new Promise<number>((resolve) => (exit = resolve));
      return 0;
    },
  };
  const page = {
    layout: { shows: () => false },
    connection: { cluster },
    lists: { events: { loaded: false, subscribe: () => () => {} } },
    stepping: { conductor: new Conductor().state },
    files: { tree: new FileTree() },
    commands: {
      internet: () => ({}),
      loadKubectl: async () => ({ openShell: async () => ({ shell, isIncomplete, withoutPrompt }) }),
      terminalIo: () => ({}),
      waitForCluster: async () => {},
    },
  } as unknown as Features;
  let output = '';
  const write = (data: string | Uint8Array) => {
    output += typeof data === 'string' ? data : new TextDecoder().decode(data);
  };
  const session = kubectlSession(page, { columns: () => 80, rows: () => 24, write }, node);
  /** The fake shell needs only microtasks. */
  const settle = () => new Promise((resolve) => setTimeout(resolve));
  async function type(keys: string) {
    session.input(keys);
    await settle();
  }
  /** The screen's lines. A carriage return is always followed by a redraw of its line. */
  const lines = () =>
    output.split('\r\n').map((line) =>
      line
        .replace(/\x1b\[[0-9;?]*[A-Za-z]/g, '')
        .split('\r')
        .findLast(Boolean),
    );
  return {
    session,
    ran,
    settle,
    type,
    paste: (...lines: string[]) => type(`\x1b[200~${lines.join('\r')}\r\x1b[201~`),
    lines: () => lines().slice(1),
    pasteModes: () => [...output.matchAll(/\x1b\[\?2004(.)/g)].map(([, mode]) => mode).join(''),
    async enqueue(keys: string) {
      session.enqueue(keys);
      await settle();
    },
    /** Lets the running `docker` open its session. Returns a function that reads its input. */
    openTty() {
      lastIo.tty?.setRaw?.(true);
      const reader = (lastIo.stdin as ReadableStream<Uint8Array>).getReader();
      return async () => new TextDecoder().decode((await reader.read()).value);
    },
    async exitDocker(code: number) {
      exit(code);
      await settle();
    },
    printLater: (text: string) => lastIo.stdout(text),
  };
}

test('joins the lines of an incomplete command, skips blank ones, and discards on Ctrl-C', async () => {
  const { session, type, ran, lines } = openPrompt();
  await type(' \recho "a\r\r');
  expect(lines().at(-1)).toBe('> ');
  expect(session.busy?.()).toBe(true);
  await type('b"\recho "c\r\x03pwd\r');
  expect(ran).toEqual(['echo "a\n\nb"', 'pwd']);
  expect(session.busy?.()).toBe(false);
});

test('runs only the commands of a pasted transcript', async () => {
  const { paste, type, ran } = openPrompt();
  await paste('$ echo "a', '> b"', 'a', 'b', '$ pwd', '/root');
  await paste('cat <<EOF', '> quoted', '$ kept', 'EOF');
  await type('$ ls\rdate\r');
  expect(ran).toEqual(['echo "a\nb"', 'pwd', 'cat <<EOF\n> quoted\n$ kept\nEOF', 'ls', 'date']);
});

test('exit with a status ends its paste, and a bare exit does not', async () => {
  const { paste, type, ran } = openPrompt();
  await paste('exit 1', 'skipped');
  await paste('exit', 'a');
  await type('exit 2\rb\r');
  expect(ran).toEqual(['exit 1', 'exit', 'a', 'exit 2', 'b']);
});

test('shows the directory and the node, which Ctrl-D leaves', async () => {
  const { type, lines } = openPrompt();
  await type('\x04cd /tmp\rssh worker\r');
  await type('\x04');
  expect(lines()).toEqual(['$ cd /tmp', '/tmp $ ssh worker', 'root@worker:/tmp# exit', '/tmp $ ']);
  const onNode = openPrompt({ node: 'worker' });
  await onNode.type('exit\r');
  expect(onNode.lines()).toEqual(['root@worker:~# exit', 'root@worker:~# ']);
});

test('starts on a new line, below the output of background jobs', async () => {
  const { type, lines, printLater } = openPrompt();
  await type('printf partial\rhalf');
  printLater('job');
  expect(lines()).toEqual(['$ printf partial', 'partial', 'job', '$ half']);
});

test('a running command gets the keys, with bracketed paste off', async () => {
  const { session, type, pasteModes, lines } = openPrompt();
  await type('sleep\r');
  expect([session.busy?.(), pasteModes()]).toEqual([true, 'hl']);
  await type('keys\x03');
  expect([session.busy?.(), pasteModes()]).toEqual([false, 'hlh']);
  expect(lines()).toEqual(['$ sleep', 'keys^C', '$ ']);
});

test('runs nothing without a cluster', async () => {
  const { type, ran, lines } = openPrompt({ cluster: false });
  await type('pwd\r');
  expect(ran).toEqual([]);
  expect(lines()).toEqual(['$ pwd', 'The cluster is not running.', '$ ']);
});

test('a script runs until its hangup, and the half-typed line returns', async () => {
  const { session, type, settle, lines } = openPrompt();
  const hangup = new AbortController();
  const script = { line: 'sleep', hangup: hangup.signal, onEnd: vi.fn() };
  await type('half');
  expect([session.runScript?.(script), session.runScript?.(script)]).toEqual([true, false]);
  await settle();
  expect(session.runScript?.(script)).toBe(false);
  expect(script.onEnd).not.toHaveBeenCalled();
  hangup.abort();
  await settle();
  expect(script.onEnd).toHaveBeenCalledOnce();
  expect(lines()).toEqual(['$ sleep', '$ half']);
});

test.each(['ssh worker\r', 'echo "a\r'])('refuses a script after %j', async (keys) => {
  const { session, type } = openPrompt();
  await type(keys);
  expect(session.runScript?.({ line: 'pwd', hangup: new AbortController().signal, onEnd() {} })).toBe(false);
});

test("a handout's commands go to the interactive session, also while it is opening", async () => {
  const { session, enqueue, openTty, exitDocker, ran } = openPrompt();
  await enqueue('cd /tmp\rdocker run -it \\\r ubuntu\rrm -r a\r');
  expect(session.isInteractive()).toBe(true);
  await enqueue('rm -r b\r');
  const read = openTty();
  expect(await read()).toBe('rm -r a\rrm -r b\r');
  await enqueue('exit\r');
  expect(await read()).toBe('exit\r');
  await exitDocker(0);
  expect(session.isInteractive()).toBe(false);
  await enqueue('pwd\r');
  expect(ran).toEqual(['cd /tmp', 'docker run -it \\\n ubuntu', 'pwd']);
});

test("a handout's commands are discarded if their session fails to open", async () => {
  const { enqueue, exitDocker, ran, lines } = openPrompt();
  await enqueue('docker run -it missing\rrm -r a\r');
  await exitDocker(125);
  expect(ran).toEqual(['docker run -it missing']);
  expect(lines()).toContain("The handout's next commands were not run, because this one failed.");
});

test("a handout's commands wait for one that is not interactive, and Ctrl-C discards them", async () => {
  const { session, enqueue, exitDocker, type, ran } = openPrompt();
  await enqueue('cd /tmp\rdocker build -t app .\rsleep\rpwd\r');
  expect([session.isInteractive(), session.folder?.()]).toEqual([false, '/tmp']);
  await exitDocker(0);
  await type('\x03');
  expect(ran).toEqual(['cd /tmp', 'docker build -t app .', 'sleep']);
});
