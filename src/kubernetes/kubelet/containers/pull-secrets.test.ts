import { expect, test } from 'vitest';
import type { Secret } from '../../api/generated/types.ts';
import { pullCredentials, secretTypeWarnings } from './pull-secrets.ts';

const secretWith = (key: string, text: string): Secret => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'registry' },
  data: { [key]: btoa(text) },
});
const secret = (auths: object) => secretWith('.dockerconfigjson', JSON.stringify({ auths }));
const auth = (user: string) => ({ auth: btoa(`${user}:pass:word`) });
const names = (auths: object, image: string) => pullCredentials([secret(auths)], image).map(({ username }) => username);

test("registry keys match as upstream's do, most specific first", () => {
  const auths = {
    'ghcr.io': auth('all'),
    'ghcr.io/acme': auth('acme'),
    '*.example.com': auth('any'),
    'https://index.docker.io/v1/': { username: 'hub', password: 'p' },
  };
  expect(names(auths, 'ghcr.io/acme/shop:1')).toEqual(['acme', 'all']);
  expect(names(auths, 'ghcr.io/other/shop')).toEqual(['all']);
  expect(names(auths, 'a.example.com/x')).toEqual(['any']);
  expect(names(auths, 'a.b.example.com/x')).toEqual([]);
  expect(names(auths, 'nginx')).toEqual(['hub']);
  expect(names(auths, 'localhost:5000/x')).toEqual([]);
});

test('supports colons in passwords and legacy .dockercfg, and skips malformed Secrets', () => {
  expect(pullCredentials([secret({ 'ghcr.io': auth('me') })], 'ghcr.io/x/y')).toEqual([
    { username: 'me', password: 'pass:word' },
  ]);
  const old = secretWith('.dockercfg', JSON.stringify({ 'ghcr.io': auth('old') }));
  const broken = secretWith('.dockerconfigjson', '{');
  expect(pullCredentials([broken, old], 'ghcr.io/x/y').map(({ username }) => username)).toEqual(['old']);
});

test('warns if only a Secret whose type does not match its key has credentials for the image', () => {
  const opaque = { ...secret({ 'ghcr.io': auth('me') }), type: 'Opaque' };
  const typed = { ...opaque, type: 'kubernetes.io/dockerconfigjson' };
  const legacy = secretWith('.dockercfg', JSON.stringify({ 'ghcr.io': auth('old') }));
  const warnings = (...secrets: Secret[]) => secretTypeWarnings(secrets, 'ghcr.io/x/y').join();
  expect(warnings(opaque)).toMatch(/type Opaque.*--type=kubernetes.io\/dockerconfigjson\.$/);
  expect(warnings(legacy)).toMatch(/--type=kubernetes.io\/dockercfg\.$/);
  expect(warnings({ ...legacy, type: 'kubernetes.io/dockercfg' })).toBe('');
  expect(warnings(opaque, typed)).toBe('');
  expect(secretTypeWarnings([opaque], 'nginx')).toEqual([]);
});
