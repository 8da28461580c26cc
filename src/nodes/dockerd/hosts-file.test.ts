import { expect, test } from 'vitest';
import type { ContainerOptions } from './api.ts';
import { validateHostNames } from './hosts-file.ts';

const validate = (options: Partial<ContainerOptions>) => () => validateHostNames({ image: '', env: [], ...options });
const fields = (name: string): Partial<ContainerOptions>[] => [
  { hostname: name },
  { extraHosts: [`${name}:192.0.2.1`] },
  { extraHosts: [`web:::1%${name}`] },
  { links: [{ container: 'db', alias: name }] },
];

test.each(['a\n192.0.2.1 b', 'a\n', 'a\rb', 'a\0b', 'a\tb'].flatMap(fields))('%j is refused', (options) => {
  expect(validate(options)).toThrow(/^(invalid|bad format)[^\n]+$/);
});

test('a hostname may be anything else that the kernel accepts', () => {
  for (const hostname of ['my_host.example', 'a b', 'a'.repeat(64)]) expect(validate({ hostname })).not.toThrow();
  expect(validate({ hostname: 'é'.repeat(33) })).toThrow('longer than 64 bytes');
});

test.each(['', 'a b', 'a#b', 'a=b'])('%j is not an alias for a link', (alias) => {
  expect(validate({ links: [{ container: 'db', alias }] })).toThrow('invalid link alias');
});
