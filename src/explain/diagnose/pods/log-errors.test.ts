import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { describeCause } from '../../causes/render.ts';
import { createClusterReader } from '../../create-reader.ts';
import { errorsInLog } from '../containers/log-errors.ts';
import { podContainer } from './pod-container.ts';

const spec = { name: 'main', volumeMounts: [{ name: 'config', mountPath: '/etc/nginx' }] };
const pod = {
  metadata: { name: 'web' },
  spec: { nodeName: 'node-1', securityContext: { runAsUser: 101 }, containers: [spec, { name: 'proxy' }] },
} as Pod;
const reader = () => createClusterReader({ fetch: async () => Response.json({ items: [] }), now: 0 });

async function explain(text: string) {
  const error = await errorsInLog(podContainer(reader(), pod, spec), [{ text }]);
  return error?.findings.map(describeCause)[0];
}

test.each([
  ['nginx: [emerg] still could not bind()', /^observed .*shares all ports with `proxy`/],
  [
    '2026/01/02 [emerg] 1#1: mkdir() "/var/lib/nginx/body" failed (13: Permission denied)',
    /UID 101, which lacks permission/,
  ],
  ['2026/01/02 [emerg] 1#1: open() "/etc/nginx/nginx.conf" failed (2: No such file or directory)', /`config`.* hides/],
  ["cat: can't open '/etc/hostname': No such file or directory", /^undefined/],
  ["cp: can't create '/etc/nginx/a/b': No such file or directory", /^undefined/],
  [
    'exec container process (missing dynamic library?) `/etc/nginx/a.sh`: No such file or directory',
    /^inferred .*CRLF/,
  ],
  ['Error: Database is uninitialized and superuser password is not specified.', /do not define POSTGRES_PASSWORD/],
  ["sh: can't open 'run.sh': No such file or directory", /^undefined/],
  ["run.sh: line 2: $'\\r': command not found", /CRLF/],
  ['/bin/sh: 1: [python,: not found', /not valid JSON/],
  ['/bin/sh: 1: source: not found', /bash syntax/],
  ['/bin/sh: 3: [[: not found', /bash syntax/],
  ["TypeError: FastAPI.__call__() missing 1 required positional argument: 'send'", /UvicornWorker/],
  ['TypeError: Flask.__call__() takes 3 positional arguments but 4 were given', /uvicorn expects ASGI/],
  ['EOFError: EOF when reading a line', /standard input/],
  ['OSError: [Errno 99] Cannot assign requested address', /Listen on 0.0.0.0/],
  ['initdb: It contains a lost+found directory', /subPath/],
  ['directory index of "/srv/" is forbidden', /no index file/],
  ['sh: 1: curl: not found', /has no `curl` on its PATH/],
])('%s', async (line, means) => {
  const meaning = await explain(line);
  expect(`${meaning?.basis} ${meaning?.text} ${meaning?.fix?.text}`).toMatch(means);
});

test.each(['apk/files/sbin/apk', 'debian/files/usr/bin/apt-get'])('the error of %s is the cause', async (script) => {
  const [, line = ''] =
    /echo "(E(?:RROR)?: .*\$missing.*)" >&2/.exec(readFileSync(`images/containers/${script}`, 'utf8')) ?? [];
  expect((await explain(line))?.basis).toBe('observed');
});
