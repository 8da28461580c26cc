import { expect, test } from 'vitest';
import { agentWords, requestWords } from './command-words.ts';

test('a log of commands tells what is done, and no secrets', () => {
  const body = { Image: 'web', Env: ['PASSWORD=a=b', 'EMPTY='], Labels: { 'dev.drydock.config': '{"long":1}' } };
  expect(requestWords('POST', '/v1.41/containers/create?name=k8s%5Fweb', body)).toBe(
    'POST /v1.41/containers/create?name=k8s_web {"Image":"web","Env":["PASSWORD=...","EMPTY=..."],"Labels":{"dev.drydock.config":"..."}}',
  );
  expect(requestWords('POST', '/c', { Cmd: ['run', '--password=a=b'], Env: ['PASSWORD=a=b'] })).toBe(
    'POST /c {"Cmd":["run","--password=..."],"Env":["PASSWORD=..."]}',
  );
  expect(requestWords('DELETE', '/containers/a', undefined)).toBe('DELETE /containers/a');
  expect(requestWords('POST', '/images/create', new Uint8Array(5))).toBe('POST /images/create (5 bytes)');
  expect(requestWords('GET', '/info', undefined)).toBeUndefined();
  expect(agentWords(['exec', 'arg', 'nft', 'arg', '-f', 'arg', '-', 'env', 'PASSWORD=x', 'pid', '1'])).toBe(
    'run nft -f -',
  );
  expect(agentWords(['batch', 'mkdir', '/a', '755', 'file', '/a/token', '600', 'secret'])).toBe(
    'do mkdir /a 755 file /a/token 600 (6 long)',
  );
  expect(agentWords(['tcp', 'host', '10.0.0.1'])).toBeUndefined();
});
