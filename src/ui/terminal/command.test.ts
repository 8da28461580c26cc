import { expect, test } from 'vitest';
import type { ShellIo } from '../../shell/command.ts';
import type { KubectlIo } from '../../tools/kubectl/io.ts';
import { Command } from './command.ts';

function start(program: (io: KubectlIo) => Promise<number>) {
  let shown = '';
  const command = new Command(
    {
      write: (data) => {
        shown += typeof data === 'string' ? data : new TextDecoder().decode(data);
      },
      columns: () => 80,
      rows: () => 24,
    },
    async () => undefined,
  );
  const code = command.run((_line: string, io) => program(io), '', {} as ShellIo);
  return { command, code, shown: () => shown };
}

const readAll = async (io: KubectlIo) => {
  io.stdout(`read ${JSON.stringify(await new Response(io.stdin).text())}`);
  return 0;
};

test('lines go to stdin, echoed and editable, until Ctrl-D on an empty line', async () => {
  const { command, code, shown } = start(readAll);
  command.input('onf\x7fe\rtwo\r');
  command.input('\x04');
  expect(await code).toBe(0);
  expect(shown()).toBe('onf\b \be\r\ntwo\r\nread "one\\ntwo\\n"');
  expect(command.unread()).toBe('');
});

test('unread input is kept for the next prompt', async () => {
  let finish = (_code: number) => {};
  const { command, code } = start(
    () =>
      new Promise((resolve) => {
        finish = resolve;
      }),
  );
  command.input('get pods\rget no');
  finish(0);
  await code;
  expect(command.unread()).toBe('get pods\rget no');
});

test('a command that reads once leaves the rest', async () => {
  let finish = () => {};
  const { command, code } = start(async (io) => {
    const reader = io.stdin!.getReader();
    io.stdout(new TextDecoder().decode((await reader.read()).value));
    await new Promise<void>((resolve) => {
      finish = resolve;
    });
    return 3;
  });
  command.input('y\r');
  await new Promise((resolve) => setTimeout(resolve, 0));
  command.input('next\r');
  finish();
  expect(await code).toBe(3);
  expect(command.unread()).toBe('next\r');
});

test('a command that reads once takes one line of type-ahead', async () => {
  let read = () => {};
  const { command, code, shown } = start(async (io) => {
    await new Promise<void>((resolve) => {
      read = resolve;
    });
    io.stdout(new TextDecoder().decode((await io.stdin!.getReader().read()).value));
    return 0;
  });
  command.input('y\rget pods\rget no');
  read();
  await code;
  expect(shown()).toMatch(/get noy\n$/);
  expect(command.unread()).toBe('get pods\rget no');
});

test('Ctrl-C aborts, closes stdin and discards the input', async () => {
  const { command, code, shown } = start(async (io) => {
    await new Promise((resolve) => io.signal?.addEventListener('abort', resolve));
    return (await new Response(io.stdin).text()) === '' ? 130 : 0;
  });
  command.input('lost\rlost too\x03');
  expect(await code).toBe(130);
  expect(shown()).toContain('^C');
  expect(command.unread()).toBe('');
});

test('in raw mode every key is sent as it is', async () => {
  const { command, code, shown } = start(async (io) => {
    io.tty?.setRaw?.(true);
    const reader = io.stdin!.getReader();
    const { value } = await reader.read();
    io.stdout(JSON.stringify(new TextDecoder().decode(value)));
    return 0;
  });
  command.input('\x03\x1b[A');
  await code;
  expect(shown()).toBe('"\\u0003\\u001b[A"');
});

test('Ctrl-Z prints an alternative', async () => {
  const { command, code, shown } = start(readAll);
  command.input('\x1a\x04');
  expect(await code).toBe(0);
  expect(shown()).toMatch(/\^Z\r\n.*Ctrl-C, then rerun the command with a trailing & to run it in the background/);
});
