import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { parseFlags } from './dispatch.ts';
import { readDownFlags, readUpFlags } from './up-flags.ts';

test("opens a browser, finds the engine and leaves the user's kubeconfig alone by default", () => {
  const defaults = {
    nodes: undefined,
    open: true,
    socketPath: undefined,
    port: undefined,
    updateKubeconfig: undefined,
  };
  expect(readUpFlags(parseFlags(['up']))).toMatchObject(defaults);
  expect(readDownFlags(parseFlags(['down']))).toEqual({ volumes: false, socketPath: undefined });
});

test('has only the settings of the site that are on the command line', () => {
  const siteOf = (...flags: string[]) => readUpFlags(parseFlags(['up', ...flags])).site;
  expect(siteOf()).toEqual({});
  expect(siteOf('--offline=false', '--course=labs')).toEqual({ offline: false, course: resolve('labs') });
  expect(siteOf('--course=', '--allow=', '--registry-mirror=')).toEqual({ course: '', allow: [], mirrors: [] });
});

test('reads mounts, and tells a cleared setting from one that stays', () => {
  const read = (...args: string[]) => readUpFlags(parseFlags(['up', ...args]));
  expect(read('--mount=./a,b:/data/', '--mount', '/x:y:/srv:ro').mounts).toEqual([
    { source: './a,b', target: '/data', readOnly: false },
    { source: '/x:y', target: '/srv', readOnly: true },
  ]);
  const unchanged = { mounts: undefined, addons: undefined, publish: undefined, hostAccess: undefined };
  expect(read()).toMatchObject(unchanged);
  const { mounts, addons, publish, hostAccess } = read('--mount=', '--addons=', '--publish=', '--allow-host-access=');
  expect([mounts, addons, publish, hostAccess]).toEqual([[], [], {}, 'denied']);
  expect(read('--config', '-').config).toBe('-');
});

test.each([
  ['--mount=./data', '--mount must be HOST:NODE'],
  ['--mount=./data:data', 'NODE must be an absolute path'],
  ['--mount=./data:/data:readonly', '--mount must be HOST:NODE or HOST:NODE:ro'],
  ['--mount=./data:/x/..', 'NODE must not be the root directory'],
  ['--addons=flannel', "only for the page's emulated nodes"],
  ['--addons=dashboard', 'unknown add-on "dashboard"'],
  ['--host=0.0.0.0', 'unknown flag: --host'],
  ['--docker=/a.sock,/b.sock', '--docker must name one engine'],
  ['--docker=tcp://engine.example:2375', '--docker must be a unix socket'],
  ['--directory=/missing', 'does not contain a built page'],
  ['--port=65536', '--port must be a whole number'],
])('rejects %s', (flag, message) => {
  expect(() => readUpFlags(parseFlags(['up', flag]))).toThrow(message);
});
