// The checks that run only on Linux nodes, which the simulated lesson does not reach.

import { expect, test } from 'vitest';
import { checks } from '../../../lessons/project/checks.ts';
import type { Look } from '../../../src/lessons/check.ts';

const now = 600_000;
const entries = Array.from({ length: 9 }, (_, index) => `entry-${index}`);

function look({ image = 'guestbook:1', greeting = 'Hello 1\n', listed = entries, readyAt = 0 }): Look {
  const envFrom = [{ configMapRef: { name: 'app' } }, { secretRef: { name: 'app' } }];
  const pod = (app: string) => ({
    metadata: { name: app, labels: { app } },
    spec: { nodeName: 'node-1', containers: [{ image, envFrom }] },
    status: { conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: new Date(readyAt).toISOString() }] },
  });
  const lists: Record<string, unknown[]> = {
    'default/pods': [pod('guestbook'), pod('db')],
    'users/pods': [pod('users')],
    'default/configmaps': [{ metadata: { name: 'app' }, data: { greeting: 'Hello' } }],
    'default/secrets': [{ metadata: { name: 'app' }, data: { token: btoa('token') } }],
  };
  const log = entries.map((entry) => `${new Date(now - 1000).toISOString()} POST /entries ok: ${entry}`);
  return {
    cluster: { clock: { now: () => now }, processes: () => [{ name: 'node-1', state: 'running' }] },
    get: async () => ({ spec: { selector: { app: 'guestbook' } } }),
    list: async (path: string) => lists[path.replace('/api/v1/namespaces/', '')],
    fetch: async (path: string, init?: RequestInit) => {
      if (path.includes('/log?')) return new Response(log.join('\n'));
      if (path.endsWith('/')) return new Response(greeting);
      return new Response(listed.join('\n'), {
        status: new Headers(init?.headers).get('x-token') === 'token' ? 200 : 401,
      });
    },
  } as unknown as Look;
}

test.each([
  ['serving', {}, true],
  ['serving', { image: 'python-guestbook:1' }, true],
  ['serving', { image: 'python:3' }, expect.stringContaining('base image')],
  ['serving', { greeting: 'Hello\n1' }, expect.stringContaining('more than one line')],
  ['storing', {}, true],
  ['storing', { listed: entries.slice(-5) }, expect.stringContaining('lacks 4')],
  ['storing', { listed: entries.slice(-5), readyAt: now - 10_000 }, true],
])('%s with %j', async (task, state, verdict) => expect(await checks[task]?.(look(state))).toEqual(verdict));
