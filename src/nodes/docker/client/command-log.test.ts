import { expect, test } from 'vitest';
import { formatAgentOperation, formatRequest } from './command-log.ts';

test('the command log shows requests with secrets redacted', () => {
  const body = { Image: 'web', Env: ['PASSWORD=a=b', 'EMPTY='], Labels: { 'dev.drydock.config': '{"long":1}' } };
  expect(formatRequest('POST', '/v1.41/containers/create?name=k8s%5Fweb', body)).toBe(
    'POST /v1.41/containers/create?name=k8s_web {"Image":"web","Env":["PASSWORD=...","EMPTY=..."],"Labels":{"dev.drydock.config":"..."}}',
  );
  expect(formatRequest('POST', '/c', { Cmd: ['run', '--password=a=b'], Env: ['PASSWORD=a=b'] })).toBe(
    'POST /c {"Cmd":["run","--password=..."],"Env":["PASSWORD=..."]}',
  );
  expect(formatRequest('DELETE', '/containers/a', undefined)).toBe('DELETE /containers/a');
  expect(formatRequest('POST', '/images/create', new Uint8Array(5))).toBe('POST /images/create (5 bytes)');
  expect(formatRequest('GET', '/info', undefined)).toBeUndefined();
  expect(formatAgentOperation(['exec', 'arg', 'nft', 'arg', '-f', 'arg', '-', 'env', 'PASSWORD=x', 'pid', '1'])).toBe(
    'run nft -f -',
  );
  expect(formatAgentOperation(['batch', 'mkdir', '/a', '755', 'file', '/a/token', '600', 'secret'])).toBe(
    'do mkdir /a 755 file /a/token 600 (6 long)',
  );
  expect(formatAgentOperation(['tcp', 'host', '10.0.0.1'])).toBeUndefined();
});
