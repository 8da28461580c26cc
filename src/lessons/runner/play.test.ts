import { expect, test } from 'vitest';
import { parseActions } from '../format/actions.ts';
import { type Output, play } from './play.ts';

/** The command fails `failures` times. Resolves with the submitted answers. */
async function answersOf(text: string, failures: number, stderr = ''): Promise<string[]> {
  const answers: string[] = [];
  let [runs, polls] = [0, 0];
  const run = async (): Promise<Output> =>
    runs++ < failures ? { exitCode: 1, stdout: '', stderr } : { exitCode: 0, stdout: 'x\n', stderr: '' };
  await play(parseActions({ name: 'steps.txt', text }), {
    cluster: {} as never,
    commands: { kubectl: run, shell: run },
    files: [],
    async passed() {
      if (polls++ > 20) throw new Error('found does not pass');
      return answers.length > 0;
    },
    rest: async () => {},
    pass: async () => {},
    submit: (_, answer) => void answers.push(answer),
  });
  return answers;
}

const until = 'until found answer sh kubectl logs web | grep x';

test.each(['', 'Found 2 pods, using pod/web\n'])('until repeats a command that fails with %j', async (stderr) => {
  expect(await answersOf(until, 2, stderr)).toEqual(['x']);
});

test('an error message stops until, and any failure stops another action', async () => {
  await expect(answersOf(until, 1, 'grpe: command not found')).rejects.toThrow('steps.txt:1: grpe');
  await expect(answersOf('sh grep x a', 1)).rejects.toThrow('exit code 1');
});

test('a timeout names the last failure', async () => {
  await expect(answersOf(until, 99)).rejects.toThrow('found does not pass (the command failed: exit code 1)');
});
