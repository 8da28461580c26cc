import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { needsPosix } from '../../../../base/lib/testing/posix.ts';
import { findLogin } from './logins.ts';

const hub = 'https://index.docker.io/v1/';
const auth = (username: string) => ({ auth: btoa(`${username}:s3:cret`) });

/** The environment of a user with this config.json, and with these scripts as credential helpers. */
function user(config: object | string, helpers: Record<string, string> = {}) {
  const home = mkdtempSync(join(tmpdir(), 'drydock-logins-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  mkdirSync(join(home, '.docker'));
  writeFileSync(join(home, '.docker/config.json'), typeof config === 'string' ? config : JSON.stringify(config));
  for (const [name, script] of Object.entries(helpers))
    writeFileSync(join(home, `docker-credential-${name}`), `#!/bin/sh\n${script}`, { mode: 0o755 });
  return { HOME: home, PATH: [home, '/usr/bin', '/bin'].join(delimiter) };
}

test('a login in the file applies only to its own registry', async () => {
  const auths = {
    [hub]: auth('hub'),
    'https://ghcr.example/v2/': auth('url'),
    'localhost:5000': auth('local'),
    'azure.example': { ...auth('0000'), identitytoken: 'refresh' },
    'empty.example': {},
  };
  const env = user({ auths });
  expect(await findLogin('docker.io', env)).toEqual({ username: 'hub', password: 's3:cret', serveraddress: hub });
  expect(await findLogin('ghcr.example', env)).toMatchObject({ username: 'url', serveraddress: 'ghcr.example' });
  expect(await findLogin('localhost:5000', env)).toMatchObject({ username: 'local' });
  expect(await findLogin('azure.example', env)).toEqual({ identitytoken: 'refresh', serveraddress: 'azure.example' });
  for (const other of ['localhost', 'localhost:5001', 'ghcr.example.org', 'a.ghcr.example', 'empty.example'])
    expect(await findLogin(other, env)).toBeUndefined();
});

test('DOCKER_CONFIG replaces ~/.docker', async () => {
  const env = user({ auths: { [hub]: auth('home') } });
  const DOCKER_CONFIG = join(user({ auths: { [hub]: auth('other') } }).HOME, '.docker');
  expect(await findLogin('docker.io', { ...env, DOCKER_CONFIG })).toMatchObject({ username: 'other' });
  expect(await findLogin('docker.io', { ...env, DOCKER_CONFIG: join(env.HOME, 'missing') })).toBeUndefined();
});

test('a broken file is named, but not quoted', async () => {
  await expect(findLogin('docker.io', user('{"auths": s3cret'))).rejects.toThrow(/config\.json is not valid JSON$/);
});

needsPosix('signals').describe('a credential helper', () => {
  const respond = (username: string) => `printf '{"Username": "${username}", "Secret": "%s %s"}' "$1" "$(cat)"`;

  test('of the registry comes before the default one, and both before the file', async () => {
    const credHelpers = { 'ecr.example': 'ecr', 'file.example': '' };
    const config = { auths: { [hub]: auth('file'), 'file.example': auth('file') }, credsStore: 'desktop', credHelpers };
    const env = user(config, { desktop: respond('me'), ecr: respond('<token>') });
    expect(await findLogin('docker.io', env)).toEqual({ username: 'me', password: `get ${hub}`, serveraddress: hub });
    expect(await findLogin('ecr.example', env)).toMatchObject({ identitytoken: 'get ecr.example' });
    expect(await findLogin('file.example', env)).toMatchObject({ username: 'file' });
  });

  test('may have no login', async () => {
    const env = user({ credsStore: 'x' }, { x: 'echo credentials not found in native keychain; exit 1' });
    expect(await findLogin('docker.io', env)).toBeUndefined();
  });

  test.each([
    [{}, 'is not on the PATH'],
    [{ x: 'echo s3cret; echo s3cret >&2; exit 1' }, 'failed: see whether "docker pull" works'],
    [{ x: 'echo s3cret' }, 'failed: see whether "docker pull" works'],
  ])('%j is reported without its output', async (helpers, reason) => {
    const login = findLogin('docker.io', user({ credsStore: 'x' }, helpers));
    await expect(login).rejects.toThrow(new Error(`docker-credential-x ${reason}`));
  });

  test('that hangs is killed', async () => {
    const env = user({ credsStore: 'x' }, { x: 'trap "" TERM; exec sleep 1000' });
    await expect(findLogin('docker.io', env, 100)).rejects.toThrow('did not respond within 0.1 s');
  });
});
