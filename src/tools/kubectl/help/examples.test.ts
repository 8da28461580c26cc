import { expect, test } from 'vitest';
import { runKubectl } from '../index.ts';
import { allCommands, argumentsOf } from '../testing/all-commands.ts';
import { podsTerminal } from '../testing/pods-server.ts';
import { examples } from './examples.ts';

test('every command that runs has examples, and every example has a command', () => {
  const paths = allCommands.filter(([path, { run }]) => run || examples[path]).map(([path]) => path);
  expect(Object.keys(examples).sort()).toEqual(paths.sort());
});

test.each(Object.entries(examples))('the examples of %s parse', async (path, uses) => {
  for (const example of Object.values(uses)) {
    const { io, seen } = podsTerminal(async () => Response.error());
    // All flags are parsed before --help takes effect.
    const code = await runKubectl(argumentsOf(example).replace(/ -- |$/, ' --help$&'), io);
    expect([code, seen.err], example).toEqual([0, '']);
    expect(seen.out).toContain(`Usage:\n  kubectl ${path}`);
    expect(seen.out).toContain('Examples:\n  # ');
  }
});
