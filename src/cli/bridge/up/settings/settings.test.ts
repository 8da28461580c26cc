import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { needsPosix } from '../../../../base/lib/testing/posix.ts';
import { defaultSettings, describeSettings, resolveSettings, type SettingsFlags } from './settings.ts';
import type { Terminal } from './terminal.ts';

const kindFile = `kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
name: shop
nodes:
- labels: {ingress-ready: true}
  extraPortMappings: [{containerPort: 80, hostPort: 8080}]
  extraMounts: [{hostPath: data, containerPath: /data}]
`;

let home = '';
let terminal: Terminal;
const at = (path: string) => join(home, path);
const resolve = (flags: SettingsFlags, stored = defaultSettings(2)) => resolveSettings(stored, flags, terminal);
const mount = (source: string, readOnly = false) => ({ mounts: [{ source, target: '/data', readOnly }] });

beforeEach(() => {
  home = realpathSync(mkdtempSync(join(tmpdir(), 'drydock-settings-')));
  vi.stubEnv('HOME', home);
  for (const folder of ['project/k8s', 'project-2', 'private']) mkdirSync(at(folder), { recursive: true });
  terminal = {
    directory: at('project'),
    readInput: async () => Buffer.from(kindFile),
    print: vi.fn(),
    confirm: vi.fn(async () => undefined),
  };
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true });
});

test("a file's relative mount starts at the current folder, and is created", async () => {
  writeFileSync(at('project/k8s/kind.yaml'), `\ufeff${kindFile.replaceAll('\n', '\r\n')}`, 'utf16le');
  const { nodes, docker } = await resolve({ config: 'k8s/kind.yaml' });
  expect(nodes).toEqual([{ labels: { 'ingress-ready': 'true' } }]);
  expect(docker.mounts).toEqual([{ source: at('project/data'), target: '/data', readOnly: false, node: 'node-1' }]);
  expect(existsSync(at('project/data'))).toBe(true);
  expect(terminal.print).toHaveBeenCalledWith(expect.stringContaining('k8s/kind.yaml: name is ignored'));
});

test('settings stay until a flag changes or clears them', async () => {
  const stored = await resolve({
    config: '-',
    addons: ['registry'],
    hostAccess: ['monitoring'],
    publish: { 443: 8443 },
  });
  expect(describeSettings(stored).join('\n')).toMatch(
    /ingress-ready=true.*8080.*8443.*project\/data.*registry.*=monitoring/s,
  );
  expect(await resolve({}, JSON.parse(JSON.stringify(stored)))).toEqual(stored);
  expect(await resolve({ nodes: 2 }, stored)).toEqual({ ...stored, nodes: [...stored.nodes, {}] });
  expect(await resolve({ publish: { 81: 81 } }, stored)).toEqual({
    ...stored,
    docker: { ...stored.docker, publish: { 81: 81 } },
  });
  const cleared = await resolve({ config: '', addons: [], hostAccess: 'denied', publish: {}, mounts: [] }, stored);
  expect(cleared).toEqual(defaultSettings(1));
  expect(describeSettings(cleared)).toEqual([]);
});

test.each(['../private', '~/private', 'link', 'link/new', '../project-2', '..'])('%s needs consent', async (source) => {
  symlinkSync('../private', at('project/link'));
  await expect(resolve(mount(source))).rejects.toThrow(/need your consent.*add: --allow-mount=\//s);
  expect(existsSync(at('private/new'))).toBe(false);
  await expect(resolve({ ...mount(source), allowedMounts: ['~'] })).resolves.toBeDefined();
});

test.each(['', '..', '/'])('the home folder and those above it are no project: %j', async (directory) => {
  terminal.directory = directory === '/' ? '/' : at(directory);
  await expect(resolve(mount(at('private')))).rejects.toThrow('holds private files');
});

test('a terminal asks once for a mount, and again if it becomes writable', async () => {
  terminal.confirm = vi.fn(async () => true);
  const stored = await resolve(mount('../private', true));
  await resolve(mount('../private', true), stored);
  expect(terminal.confirm).toHaveBeenCalledExactlyOnceWith(expect.stringContaining(`could read "${at('private')}"`));
  terminal.confirm = async () => false;
  await expect(resolve(mount('../private'), stored)).rejects.toThrow('declined');
});

needsPosix('Unix sockets').test('a read-only mount of a socket is not described as read access', async () => {
  await using server = createServer().listen(at('private/socket'));
  await once(server, 'listening');
  await expect(resolve(mount('../private/socket', true))).rejects.toThrow('control the program behind the socket');
});

test.each(['link', 'link/new'])('%s is refused if the symlink is broken', async (source) => {
  symlinkSync('../private/missing', at('project/link'));
  await expect(resolve(mount(source))).rejects.toThrow(`${at('project/link')} is a broken symbolic link`);
});

test('a stored mount does not follow a symlink that has replaced it', async () => {
  const stored = await resolve(mount('data'));
  rmSync(at('project/data'), { recursive: true });
  await expect(resolve({}, stored)).rejects.toThrow('no longer exists');
  symlinkSync('../private', at('project/data'));
  await expect(resolve({}, stored)).rejects.toThrow(`now leads to ${at('private')}`);
  await expect(resolve(mount('data'), stored)).rejects.toThrow('need your consent');
});

test('a dry run says which mounts need consent, without asking', async () => {
  terminal.confirm = vi.fn();
  await resolve({ ...mount('data'), dryRun: true });
  await resolve({ ...mount('../private'), dryRun: true, allowedMounts: ['~'] });
  expect(terminal.print).not.toHaveBeenCalled();
  await resolve({ ...mount('../private'), dryRun: true });
  expect(terminal.print).toHaveBeenCalledWith(
    expect.stringMatching(/need your consent.*add: --allow-mount=.*private/s),
  );
  expect(terminal.confirm).not.toHaveBeenCalled();
});

test('a dry run creates nothing', async () => {
  await resolve({ config: '-', dryRun: true });
  expect(existsSync(at('project/data'))).toBe(false);
});
