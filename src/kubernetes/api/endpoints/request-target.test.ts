import { expect, test } from 'vitest';
import { requestTargetError } from './request-target.ts';

const notFound = 'the server could not find the requested resource';

test.each([
  ['t/secrets/.', `Name parameter invalid: ".": may not be '.'`],
  ['t/secrets/%2E%2e?dryRun=All', `Name parameter invalid: "..": may not be '..'`],
  ['/secrets', 'Namespace parameter required.'],
  ['t/secrets/a/..', notFound],
  ['t/secrets//a', notFound],
  ['t/secrets/\\', notFound],
  ['t/secrets/#a', notFound],
  ['t/services/web/proxy/..', notFound],
  ['t/services/web/proxy/a//b/../c', undefined],
  ['t/secrets/', undefined],
  ['t/secrets/a..b?x=/../', undefined],
])('DELETE /api/v1/namespaces/%s', (rest, message) => {
  for (const origin of ['', 'http://kube-apiserver:6443'])
    expect(requestTargetError('DELETE', `${origin}/api/v1/namespaces/${rest}`)?.message).toBe(message);
});
