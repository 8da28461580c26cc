import { expect, test } from 'vitest';
import { isComposeFile } from '../tool-hint.ts';
import { composeDiagnostics } from './compose.ts';

const check = (text: string) => composeDiagnostics({ name: 'compose.yaml', text }, async () => undefined);
const times = (count: number, item: string) => `[${Array(count).fill(item)}]`;

test('marks an unsupported key where its anchor defines it', async () => {
  const text = 'x-a: &a\n  image: x\n  dns: []\nservices:\n  web: {<<: *a}';
  expect(await check(text)).toMatchObject([{ line: 3, severity: 'error' }]);
});

test.for([
  ['port ranges', `services: {a: {image: x, ports: ${times(5000, '1-65535')}}}`],
  ['aliases', `x-a: &a ${'a'.repeat(10_000)}\nx-b: &b ${times(30, '*a')}\nx-c: ${times(30, '*b')}`],
])('refuses %s that expand too far', async ([, text]) => {
  expect(await check(text!)).toMatchObject([{ message: expect.stringContaining('too large') }]);
});

test('locates errors among nested merge keys', async () => {
  const keys = Array.from({ length: 90 }, (_, index) => `k${index}: 1`);
  const levels = [1, 2, 3, 4].map((level) => `x-${level}: &a${level} {<<: ${times(14, `*a${level - 1}`)}}`);
  const services = `services: {a: {<<: *a4, ${keys}}}`;
  expect(await check(['x-0: &a0 {image: x}', ...levels, services].join('\n'))).toHaveLength(90);
});

test('__proto__ is an ordinary key', async () => {
  expect(await check('services: {__proto__: {image: x, depends_on: [constructor]}}')).toMatchObject([
    { message: expect.stringContaining('depends on undefined service "constructor"') },
  ]);
  expect({}).not.toHaveProperty('image');
});

test.for(['composer.yaml', 'compose-values.yaml'])('%s is not a Compose file', (name) => {
  expect(isComposeFile({ name, text: 'a: 1' })).toBe(false);
});
