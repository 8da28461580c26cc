// The expected precedence is that of the Docker CLI 28.2, as `docker context inspect` shows it.

import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { needsPosix } from '../../../../base/lib/testing/posix.ts';
import { findEngine } from './find.ts';

needsPosix('Unix sockets').describe('findEngine', () => {
  let home: string;
  const find = (env: Record<string, string> = {}) => findEngine({ HOME: home, ...env });
  const metadataPath = (name: string) =>
    `.docker/contexts/meta/${createHash('sha256').update(name).digest('hex')}/meta.json`;
  function write(path: string, text: string): void {
    mkdirSync(dirname(join(home, path)), { recursive: true });
    writeFileSync(join(home, path), text);
  }

  beforeEach(() => {
    home = mkdtempSync(join(tmpdir(), 'docker-home-'));
    const contexts = { desktop: 'unix:///desktop.sock', colima: 'unix:///colima.sock', lab: 'ssh://me@lab.example' };
    for (const [Name, Host] of Object.entries(contexts))
      write(metadataPath(Name), JSON.stringify({ Name, Metadata: {}, Endpoints: { docker: { Host } } }));
    write('.docker/config.json', '{"auths": {}, "currentContext": "desktop"}');
  });
  afterEach(() => rmSync(home, { recursive: true }));

  test.each<[Record<string, string>, string]>([
    [{}, '/desktop.sock'],
    [{ DOCKER_HOST: '', DOCKER_CONTEXT: '', DOCKER_CONFIG: '' }, '/desktop.sock'],
    [{ DOCKER_CONTEXT: 'colima' }, '/colima.sock'],
    [{ DOCKER_CONTEXT: 'default' }, '/var/run/docker.sock'],
    [{ DOCKER_HOST: ' unix:///host.sock ', DOCKER_CONTEXT: 'colima' }, '/host.sock'],
    [{ DOCKER_HOST: 'unix://' }, '/var/run/docker.sock'],
    [{ DOCKER_HOST: 'unix://near.sock' }, join(process.cwd(), 'near.sock')],
  ])('%j selects %s', (env, path) => expect(find(env)).toBe(path));

  test('DOCKER_CONFIG replaces ~/.docker, and its config.json may be missing or empty', () => {
    expect(findEngine({ HOME: join(home, 'other'), DOCKER_CONFIG: join(home, '.docker') })).toBe('/desktop.sock');
    expect(find({ DOCKER_CONFIG: join(home, 'other') })).toBe('/var/run/docker.sock');
    write('.docker/config.json', '');
    expect(find()).toBe('/var/run/docker.sock');
  });

  test.each<[Record<string, string>, RegExp]>([
    [
      { DOCKER_HOST: 'tcp://lab.example:2376' },
      /^DOCKER_HOST is tcp:.*needs an engine with a Unix socket: run Drydock on/,
    ],
    [{ DOCKER_HOST: 'npipe:////./pipe/docker_engine' }, /run Drydock in WSL 2/],
    [{ DOCKER_HOST: '/host.sock' }, /set DOCKER_HOST=unix:\/\/\/host.sock$/],
    [{ DOCKER_CONTEXT: 'lab' }, /context "lab" is ssh:\/\/me@lab.example, but/],
    [{ DOCKER_CONTEXT: 'gone' }, /"gone", which DOCKER_CONTEXT selects, does not exist: .*docker context ls/],
  ])('%j is refused', (env, message) => expect(() => find(env)).toThrow(message));

  test('a broken file is named but not quoted, and is read only if it matters', () => {
    write('.docker/config.json', '{"auths": secret');
    expect(find).toThrow(/config.json: it is not valid JSON. Fix the file, or name the engine with DOCKER_HOST$/);
    expect(find({ DOCKER_HOST: 'unix:///host.sock' })).toBe('/host.sock');
    expect(find({ DOCKER_CONTEXT: 'colima' })).toBe('/colima.sock');
    write(metadataPath('colima'), '{');
    expect(() => find({ DOCKER_CONTEXT: 'colima' })).toThrow('meta.json: it is not valid JSON');
    write(metadataPath('colima'), '{"Endpoints": {}}');
    expect(() => find({ DOCKER_CONTEXT: 'colima' })).toThrow('has no Docker endpoint');
  });
});
