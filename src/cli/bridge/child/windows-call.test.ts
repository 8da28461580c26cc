import { expect, test } from 'vitest';
import { windowsCall } from './windows-call.ts';

const env = { PATH: String.raw`C:\Go\bin;;"C:\Program Files\nodejs"`, PATHEXT: '.EXE;.CMD', ComSpec: 'cmd.exe' };
const files = [
  String.raw`c:\go\bin\go.exe`,
  String.raw`c:\program files\nodejs\npm`,
  String.raw`c:\program files\nodejs\npm.cmd`,
];
const call = (name: string, ...args: string[]) =>
  windowsCall(name, args, env, (path) => files.includes(path.toLowerCase()));

test('an executable starts without a shell, and so does a missing command, which then fails', () => {
  expect(call('go', 'a&b')).toEqual({ file: String.raw`C:\Go\bin\go.EXE`, args: ['a&b'], verbatim: false });
  expect(call('pytest')).toEqual({ file: 'pytest', args: [], verbatim: false });
});

test.each(['npm', 'npm.CMD', 'C:/Program Files/nodejs/npm'])('%s is a batch file, which cmd.exe runs', (name) => {
  const line = String.raw`"C:\Program^ Files\nodejs\npm.CMD test"`;
  expect(call(name, 'test')).toEqual({ file: 'cmd.exe', args: ['/d', '/s', '/c', line], verbatim: true });
});

test.each([
  ['', '""'],
  ['a b&c|%PATH%', '"a b&c|%PATH%"'],
  ['say "hi"', String.raw`"say \"hi\""`],
  ['C:\\a b\\', String.raw`"C:\a b\\"`],
])('the argument %j survives both passes of cmd.exe', (arg, quoted) => {
  const [, escaped = ''] = /npm\.CMD (.*)"$/.exec(call('npm', arg).args[3]!)!;
  const parseOnce = (text: string) => {
    expect(text.replace(/\^./g, '')).not.toMatch(/["%&|]/);
    return text.replace(/\^(.)/g, '$1');
  };
  expect(parseOnce(parseOnce(escaped))).toBe(quoted);
});

test('a line break would end the command line of a batch file', () => {
  expect(() => call('npm', 'a\nb')).toThrow('an argument of npm cannot contain a line break');
});
